package dev.gramme.tools.backup;

import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.message.Message;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.ArchiveWriter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Writes the states of one partition to a new {@link BackupFile}, page by page, and computes their Merkle tree on the
 * way. The file appears in the archive only when {@link #finish} has completed it.
 *
 * <p>The file holds either the whole partition, or only those leaves of its Merkle tree that have changed since an
 * earlier file.
 */
final class BackupFileWriter implements Closeable {
    private static final int PAGE_BYTES = 256 << 10;

    private final int partitions;
    private final String name;
    private final ArchiveWriter out;
    private final LeafTotals leaves = new LeafTotals();
    private List<Message.KeyState> page = new ArrayList<>();
    private long pageBytes;
    private long keyCount;
    private long plainBytes;

    /**
     * @param partitions Q
     * @param replaced the leaves of an earlier file that this one replaces; empty for a whole partition
     */
    BackupFileWriter(Archive archive, int partition, int partitions, BitSet replaced) throws IOException {
        this.partitions = partitions;
        this.name = BackupFile.newName(partition, replaced.isEmpty());
        this.out = archive.create(Manifest.DATA + name);
        out.write(BackupFile.header(replaced));
    }

    void add(Message.KeyState keyState) throws IOException {
        long bytes = StateCodec.sizeHint(keyState.state());
        if (!page.isEmpty() && pageBytes + bytes > PAGE_BYTES) {
            writePage(false);
        }
        page.add(keyState);
        pageBytes += bytes + keyState.key().sizeBytes();
        keyCount++;
        leaves.add(keyState, partitions);
    }

    private void writePage(boolean last) throws IOException {
        byte[] bytes = new BackupPage(true, page, last).encode();
        plainBytes += bytes.length;
        out.write(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
        out.write(bytes);
        page = new ArrayList<>();
        pageBytes = 0;
    }

    boolean isEmpty() {
        return keyCount == 0;
    }

    BackupFile.Facts finish() throws IOException {
        writePage(true);
        Archive.Stored stored = out.commit();
        return new BackupFile.Facts(name, keyCount, plainBytes, stored.bytes(), stored.sha256(), leaves);
    }

    /** Deletes the file if it was not finished. */
    @Override
    public void close() throws IOException {
        out.close();
    }
}
