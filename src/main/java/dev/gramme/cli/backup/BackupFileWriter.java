package dev.gramme.cli.backup;

import dev.gramme.cli.NewFile;
import dev.gramme.model.version.Hashes;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.message.Message;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Writes a {@link BackupFile} under a temporary name, and renames it when it is complete and durable. */
final class BackupFileWriter implements Closeable {
    private static final int PAGE_BYTES = 256 << 10;

    private final int partition;
    private final int partitions;
    private final Path directory;
    private final BitSet replaced;
    private final Path unfinished;
    private final FileChannel channel;
    private final DigestOutputStream hashed;
    private final DataOutputStream out;
    private final LeafTotals leaves = new LeafTotals();
    private List<Message.KeyState> page = new ArrayList<>();
    private long pageBytes;
    private long records;

    /**
     * @param partitions Q
     * @param replaced the leaves of an earlier file that this one replaces; empty for a whole partition
     */
    BackupFileWriter(Path directory, int partition, int partitions, BitSet replaced) throws IOException {
        this.partition = partition;
        this.partitions = partitions;
        this.directory = directory;
        this.replaced = replaced;
        this.unfinished = directory.resolve(String.format(Locale.ROOT, "p%04d.part", partition));
        this.channel = NewFile.replace(unfinished);
        this.hashed = new DigestOutputStream(Channels.newOutputStream(channel), Hashes.digest("SHA-256"));
        this.out = new DataOutputStream(hashed);
        out.write(BackupFile.header(replaced));
    }

    void add(Message.KeyState record) throws IOException {
        long bytes = StateCodec.sizeHint(record.state());
        if (!page.isEmpty() && pageBytes + bytes > PAGE_BYTES) {
            writePage(false);
        }
        page.add(record);
        pageBytes += bytes + record.key().sizeBytes();
        records++;
        leaves.add(record, partitions);
    }

    private void writePage(boolean last) throws IOException {
        byte[] bytes = new BackupPage(true, page, last).encode();
        out.writeInt(bytes.length);
        out.write(bytes);
        page = new ArrayList<>();
        pageBytes = 0;
    }

    boolean isEmpty() {
        return records == 0;
    }

    /** Completes the file, fsyncs it and gives it its final name. */
    BackupFile.Facts finish() throws IOException {
        writePage(true);
        channel.force(true);
        long bytes = channel.size();
        channel.close();
        String sha256 = BackupFile.hex(hashed.getMessageDigest());
        String name = replaced.isEmpty()
                ? BackupFile.name(partition, leaves.root())
                : BackupFile.nameOfChanges(partition, sha256);
        Path complete = directory.resolve(name);
        BackupFile.Facts earlier = replaced.isEmpty() ? ofTheSame(complete) : null;
        if (earlier != null) {
            // Keeps the earlier file: its page boundaries may differ, and earlier manifests hold its checksum.
            Files.delete(unfinished);
            return earlier;
        }
        NewFile.rename(unfinished, complete);
        return new BackupFile.Facts(name, records, bytes, sha256, leaves);
    }

    /** Returns what an earlier file holds; null if there is none, or if it does not hold the same records. */
    private BackupFile.@Nullable Facts ofTheSame(Path earlier) {
        try {
            BackupFile.Facts found = BackupFile.read(earlier, partition, partitions, BackupFile::ignore);
            return found.root() == leaves.root() ? found : null;
        } catch (IOException missingOrDamaged) {
            return null;
        }
    }

    /** Deletes the file if it was not finished. */
    @Override
    public void close() throws IOException {
        channel.close();
        Files.deleteIfExists(unfinished);
    }
}
