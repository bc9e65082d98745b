package dev.gramme.storage.file;

import dev.gramme.storage.directory.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.h2.mvstore.SFChunk;
import org.jspecify.annotations.Nullable;

/**
 * Lets a second H2 MVStore read a file that another one may have open, to look for damage or to salvage what is intact.
 * It ignores the lock that the first one holds, reads from the disk instead of that store's memory, and remembers where
 * it read last, to locate the damage. Nothing may commit to the file meanwhile, unless the version is pinned.
 */
public final class ReadOnlyStoreFile extends StoreFile implements AutoCloseable {
    /** So that no page is read twice while the file is open. */
    private static final int CACHE_MEGABYTES = 2;
    /** A smaller page is not worth a second read. */
    private static final int MIN_TRIMMED_BYTES = 2 << 10;

    private long lastOffset;
    private long bytesRead;

    private ReadOnlyStoreFile(Map<String, Object> config, long block, FileChannel channel) {
        super(config, block, channel);
    }

    /**
     * Opens the file at a version.
     *
     * @param version to read; {@link StateFile.FileVersion#UNKNOWN} for the newest
     * @throws IOException if it can't be opened; {@link java.nio.file.NoSuchFileException} if there is no such file
     */
    public static ReadOnlyStoreFile open(Path file, StateFile.FileVersion version) throws IOException {
        return open(file, version, Disk.REAL);
    }

    /** The same on a given disk. */
    public static ReadOnlyStoreFile open(Path file, StateFile.FileVersion version, Disk disk) throws IOException {
        String name = disk.storeName(file);
        Map<String, Object> config = new HashMap<>();
        config.put("cacheSize", CACHE_MEGABYTES);
        ReadOnlyStoreFile opened = new ReadOnlyStoreFile(config, version.block(), openChannel(name, "r"));
        opened.open(name, /* readOnly= */ true);
        try {
            opened.setSize(opened.channel.size());
        } catch (IOException failure) {
            opened.close();
            throw failure;
        }
        return opened;
    }

    /** Where in the file the last read began. */
    public long lastOffset() {
        return lastOffset;
    }

    public long bytesRead() {
        return bytesRead;
    }

    @Override
    public ByteBuffer readFully(@Nullable SFChunk chunk, long offset, int length) {
        lastOffset = offset;
        // Headers and footers are read without a chunk, and their length is exact.
        return chunk == null || length < MIN_TRIMMED_BYTES
                ? read(chunk, offset, length)
                : readPage(chunk, offset, length);
    }

    /**
     * Reads only the page itself, so that the scrub does not read its neighbours twice. MVStore asks for up to half as
     * much again, because its pointers store a rounded length. The page's first field has the true one.
     */
    private ByteBuffer readPage(SFChunk chunk, long offset, int maxLength) {
        int least = maxLength / 2;
        ByteBuffer first = read(chunk, offset, least);
        int length = Math.clamp(first.getInt(0), least, maxLength);
        return length == least
                ? first
                : ByteBuffer.allocate(length)
                        .put(first)
                        .put(read(chunk, offset + least, length - least))
                        .flip();
    }

    private ByteBuffer read(@Nullable SFChunk chunk, long offset, int length) {
        bytesRead += length;
        return super.readFully(chunk, offset, length);
    }

    @Override
    public void open(String name, boolean readOnly, char[] key) {
        init(name, /* readOnly= */ true);
    }

    @Override
    public ReadOnlyStoreFile open(String name, boolean readOnly) {
        init(name, /* readOnly= */ true);
        return this;
    }

    @Override
    protected void writeFully(SFChunk chunk, long offset, ByteBuffer source) {
        throw readOnly();
    }

    @Override
    protected void truncate(long size) {
        throw readOnly();
    }

    private static UnsupportedOperationException readOnly() {
        return new UnsupportedOperationException("this store is read-only");
    }
}
