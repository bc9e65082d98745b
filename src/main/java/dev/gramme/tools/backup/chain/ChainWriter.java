package dev.gramme.tools.backup.chain;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.version.Hashes;
import dev.gramme.protocol.backup.chain.Increment;
import dev.gramme.protocol.backup.chain.IndexChanges;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.Message;
import dev.gramme.tools.backup.chain.TableOfContents.Block;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.Upload;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes the next file of a chain. Closing it before {@link #finish} discards the file. */
public final class ChainWriter implements Closeable {
    /** Buckets with less than this share a block, because each block costs up to 100 bytes. */
    private static final int SMALL_BYTES = 4 << 10;
    /** The states of all buckets that wait for their pages to fill. */
    private static final int MAX_BUFFERED_BYTES = 2 << 20;

    private final Archive archive;
    private final int partition;
    private final Chain before;
    private final String name;
    private final Upload upload;
    private final SortedMap<String, PageBuffer> buffers = new TreeMap<>();
    private final List<TableOfContents.Part> pages = new ArrayList<>();
    private final List<TableOfContents.Part> index = new ArrayList<>();
    /** The changes to the index that wait for others to share a block with. */
    private final List<IndexChanges> small = new ArrayList<>();

    private long bufferedBytes;
    private long storedBytes;

    public ChainWriter(Archive archive, int partition, Chain before) throws IOException {
        this.archive = archive;
        this.partition = partition;
        this.before = before;
        this.name = DataFiles.newName(partition, before.head() instanceof Block parent ? parent.file() : null);
        this.upload = archive.location().create(DataFiles.FOLDER + name);
    }

    public void add(Message.KeyState keyState) throws IOException {
        PageBuffer buffer = buffers.computeIfAbsent(keyState.key().bucket(), bucket -> new PageBuffer());
        bufferedBytes -= buffer.bytes();
        buffer.add(keyState, this::writePage);
        bufferedBytes += buffer.bytes();
        if (bufferedBytes > MAX_BUFFERED_BYTES) {
            flush();
        }
    }

    private void flush() throws IOException {
        PageBuffer shared = new PageBuffer();
        for (PageBuffer buffer : buffers.values()) {
            if (buffer.bytes() >= SMALL_BYTES) {
                buffer.flush(this::writePage);
            }
            for (Message.KeyState each : buffer.states()) {
                shared.add(each, this::writePage);
            }
            if (shared.bytes() >= SMALL_BYTES) {
                shared.flush(this::writePage);
            }
        }
        shared.flush(this::writePage);
        buffers.clear();
        bufferedBytes = 0;
    }

    private void writePage(BackupPage page, byte[] bytes) throws IOException {
        List<String> buckets = page.keyStates().stream()
                .map(each -> each.key().bucket())
                .distinct()
                .toList();
        pages.add(new TableOfContents.Part(buckets, write(pack(bytes))));
    }

    private void writeIndex(List<IndexChanges> changes) throws IOException {
        List<String> buckets =
                changes.stream().map(IndexChanges::bucket).distinct().toList();
        index.add(new TableOfContents.Part(
                buckets, writeWithParity(IndexChanges.encode(changes).array())));
    }

    private Block writeWithParity(byte[] content) throws IOException {
        return write(Parity.append(pack(content)));
    }

    private byte[] pack(byte[] content) throws IOException {
        return archive.pack(content, Block.place(name, storedBytes));
    }

    private Block write(byte[] stored) throws IOException {
        Block block = new Block(name, storedBytes, stored.length, Hashes.crc32c(stored, stored.length));
        upload.out().write(stored);
        storedBytes += stored.length;
        return block;
    }

    /**
     * Adds a piece of the changes to the index, after the last state.
     *
     * @throws UncheckedIOException if the file can't be written
     */
    public void addIndex(List<IndexChanges> piece) {
        try {
            flush();
            for (IndexChanges changes : piece) {
                if (changes.sizeBytes() >= SMALL_BYTES) {
                    writeIndex(List.of(changes));
                } else {
                    small.add(changes);
                }
                if (small.stream().mapToInt(IndexChanges::sizeBytes).sum() >= SMALL_BYTES) {
                    writeIndex(small);
                    small.clear();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Completes the file, and returns the manifest's entry for the longer chain, still without a fence. */
    public BackupManifest.File finish(Increment.Result result) throws IOException {
        Block contents = writeWithParity(
                TableOfContents.encode(before.head(), result.link(), pages, index, IndexChanges.encode(small))
                        .array());
        upload.commit();
        return new BackupManifest.File(
                partition,
                name,
                result.states(),
                before.storedBytes() + storedBytes,
                /* sha256= */ null,
                Long.toHexString(result.root()),
                /* stamp= */ 0,
                List.of(),
                /* changes= */ null,
                new BackupManifest.Head(contents.offset(), contents.size(), contents.crc(), result.values()),
                /* oldestData= */ null);
    }

    public long storedBytes() {
        return storedBytes;
    }

    @Override
    public void close() throws IOException {
        upload.close();
    }
}
