package dev.gramme.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.SFChunk;
import org.h2.store.fs.FilePath;
import org.jspecify.annotations.Nullable;

/** The file beneath an H2 MVStore that is written to. It locks the file, and counts the bytes read and written. */
final class WritableStoreFile extends StoreFile {
    private final WriteBuffers buffers;

    private final AtomicLong writtenBytes = new AtomicLong();

    private volatile InnerPageCache.@Nullable Part innerPages;

    private WritableStoreFile(Map<String, Object> config, long block, FileChannel channel, WriteBuffers buffers) {
        super(config, block, channel);
        this.buffers = buffers;
    }

    /**
     * Opens a store on the file, which is created if it does not exist.
     *
     * @param name by which H2 opens the file
     * @param block where the version (commit) to open begins, in blocks of 4 KiB; 0 to let MVStore search for the
     *     newest
     * @param cacheMegabytes for pages; 0 for no cache
     * @param pageBytes a larger page is split
     * @param buffers counts what is read and written
     * @throws RuntimeException from H2 or the disk, if the store can't be opened; then the file is closed
     */
    static MVStore open(String name, long block, int cacheMegabytes, int pageBytes, WriteBuffers buffers) {
        Map<String, Object> config = new HashMap<>();
        config.put("cacheSize", cacheMegabytes);
        config.put("cacheConcurrency", 1);
        config.put("pageSplitSize", pageBytes);
        WritableStoreFile file = new WritableStoreFile(config, block, openChannel(name), buffers);
        try {
            file.open(name, /* readOnly= */ false, /* key= */ null);
            return file.openStore();
        } catch (RuntimeException | OutOfMemoryError failure) {
            file.release(failure);
            throw failure;
        }
    }

    private static FileChannel openChannel(String name) {
        FilePath path = FilePath.get(name);
        try {
            // The file's permissions, or a read-only mount, forbid writing. This exception makes the file count as
            // unavailable and not as damaged, and tells the operator to allow the access.
            if (path.exists() && !path.canWrite()) {
                throw new AccessDeniedException(name);
            }
            return openChannel(name, "rw");
        } catch (IOException failure) {
            throw DataUtils.newMVStoreException(
                    DataUtils.ERROR_READING_FAILED, "Could not open file {0}", name, failure);
        }
    }

    void cacheInnerPagesIn(InnerPageCache cache) {
        innerPages = cache.newPart();
    }

    long writtenBytes() {
        return writtenBytes.get();
    }

    /**
     * Writes and fsyncs the file's header as at a clean shutdown. An opening that knows no block then trusts the
     * header, instead of searching and perhaps settling for an older version.
     */
    void pointHeaderAtLastChunk() {
        writeCleanShutdown();
    }

    private void release(Throwable failure) {
        try {
            close();
        } catch (RuntimeException notClosed) {
            failure.addSuppressed(notClosed);
        }
    }

    @Override
    public void open(String name, boolean readOnly, char @Nullable [] key) {
        init(name, /* readOnly= */ false);
        try {
            // Closing the channel releases the lock.
            if (channel.tryLock() == null) {
                throw new OverlappingFileLockException();
            }
            setSize(channel.size());
        } catch (OverlappingFileLockException failure) {
            throw DataUtils.newMVStoreException(DataUtils.ERROR_FILE_LOCKED, "The file is locked: {0}", name, failure);
        } catch (IOException failure) {
            throw DataUtils.newMVStoreException(
                    DataUtils.ERROR_READING_FAILED, "Could not open file {0}", name, failure);
        }
    }

    @Override
    public WritableStoreFile open(String name, boolean readOnly) {
        throw new UnsupportedOperationException("this file is opened once");
    }

    @Override
    protected void writeFully(SFChunk chunk, long offset, ByteBuffer source) {
        int length = source.remaining();
        buffers.wrote(length);
        writtenBytes.addAndGet(length);
        setSize(Math.max(size(), offset + length));
        DataUtils.writeFully(channel, offset, source);
    }

    @Override
    public ByteBuffer readFully(@Nullable SFChunk chunk, long offset, int length) {
        InnerPageCache.Part cache = innerPages;
        // Headers and footers are read without a chunk.
        return cache == null || chunk == null
                ? readFile(chunk, offset, length)
                : cache.read(chunk.version, offset, length, () -> readFile(chunk, offset, length));
    }

    private ByteBuffer readFile(@Nullable SFChunk chunk, long offset, int length) {
        buffers.read(length);
        return super.readFully(chunk, offset, length);
    }

    @Override
    protected void truncate(long size) {
        try {
            channel.truncate(size);
            setSize(Math.min(size(), size));
        } catch (IOException failure) {
            throw DataUtils.newMVStoreException(
                    DataUtils.ERROR_WRITING_FAILED, "Could not truncate file {0}", getFileName(), failure);
        }
    }

    @Override
    public void sync() {
        try {
            channel.force(/* metaData= */ true);
        } catch (IOException failure) {
            throw DataUtils.newMVStoreException(
                    DataUtils.ERROR_WRITING_FAILED, "Could not sync file {0}", getFileName(), failure);
        }
    }
}
