package dev.gramme.storage.file;

import dev.gramme.storage.directory.StoreFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.zip.ZipOutputStream;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.FileStore;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.RandomAccessStore;
import org.h2.mvstore.SFChunk;
import org.h2.store.fs.FilePath;
import org.jspecify.annotations.Nullable;

/**
 * The file beneath an H2 MVStore, opened at a known version. Each commit writes its pages as one <em>chunk</em>, which
 * makes a new version. By itself, MVStore searches for the newest chunk, and checks only its first and last bytes. So
 * after a power failure it may open a version whose middle never reached the disk, or one that is older than the last
 * that was fsynced. This class opens the chunk that the caller names, and searches only if there is none at that place.
 */
abstract class StoreFile extends RandomAccessStore {
    private static final int BLOCK_BYTES = 4 << 10;

    final FileChannel channel;

    private final long block;

    private volatile @Nullable MVStoreException readFailure;

    /** @param block where the chunk of the version to open begins; 0 to let MVStore search */
    StoreFile(Map<String, Object> config, long block, FileChannel channel) {
        super(config);
        this.channel = channel;
        this.block = block;
    }

    /** Opens the file by its name in H2. */
    static FileChannel openChannel(String name, String mode) throws IOException {
        try {
            return FilePath.get(name).open(mode);
        } catch (IOException failure) {
            // An I/O error while opening counts as one at the first byte, so that it is retried like any failed read.
            throw StoreFailure.of(failure) == StoreFailure.UNREADABLE
                    ? new ReadError(name, /* offset= */ 0, /* length= */ 1, failure)
                    : failure;
        }
    }

    /**
     * Opens a store on this file. Closing the store closes the file.
     *
     * <p>MVStore takes bytes that the disk can't read for bytes that were never written, and then opens an older
     * version, or calls the file corrupt. So a failed read takes precedence over either outcome.
     */
    MVStore openStore() {
        MVStore store;
        try {
            // Without these settings, each store has a thread of its own, and commits by itself.
            store = new MVStore.Builder()
                    .adoptFileStore(this)
                    .autoCommitDisabled()
                    .autoCommitBufferSize(0)
                    .open();
            // MVStore finds the pages of its layout map through that same map, so a damaged pointer there makes it
            // recurse without end. Reading the whole map makes that happen here, if at all.
            getLayoutMap();
        } catch (RuntimeException | StackOverflowError | AssertionError failure) {
            requireNoFailedRead();
            throw failure instanceof RuntimeException named
                    ? named
                    : new IllegalStateException("its layout is corrupt: " + failure);
        }
        requireNoFailedRead();
        return store;
    }

    /** Throws the last failure of the disk to read this file, even if the reader has ignored it. */
    public final void requireNoFailedRead() {
        MVStoreException failure = readFailure;
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Whether the file ends before the end of the chunk that should begin at block {@code first}. The node may go on
     * with an older version of such a truncated file. It quarantines one whose chunk is corrupt but still there,
     * because further writes would overwrite that data.
     */
    final boolean endsBeforeChunk(long first) {
        long blocks = size() / BLOCK_BYTES;
        if (first >= blocks) {
            return true;
        }
        SFChunk header = readChunkHeaderOptionally(first);
        // The header may say that the chunk runs past the file's end, but it has no checksum. If the chunk's footer is
        // there, the file was not truncated, and the length in the header is wrong.
        boolean isCut = header != null
                && first + header.len > blocks
                && LongStream.rangeClosed(first + 1, blocks)
                        .mapToObj(this::readChunkFooter)
                        .noneMatch(footer -> footer != null && footer.id == header.id);
        requireNoFailedRead();
        return isCut;
    }

    /** Where the chunk of the last version begins; 0 if there is none. */
    static long lastBlock(FileStore<?> file) {
        return file instanceof StoreFile store && store.lastChunk != null ? store.lastChunk.block : 0;
    }

    /** Returns 0 if nothing was committed. */
    final int lastChunkId() {
        SFChunk last = lastChunk;
        return last == null ? 0 : last.id;
    }

    /** Returns what MVStore has recorded about a chunk. */
    final Map<String, String> fieldsOfChunk(int id) {
        return DataUtils.parseMap(chunk(id).asString());
    }

    final ByteBuffer readInChunk(int id, long offset, long length) {
        SFChunk chunk = chunk(id);
        // A damaged length must not make the node allocate gigabytes.
        if (offset + length > Math.min(size(), (long) chunk.len * BLOCK_BYTES)) {
            throw new IllegalStateException("chunk " + id + " ends before its list of pages");
        }
        return readFully((SFChunk) null, chunk.block * BLOCK_BYTES + offset, Math.toIntExact(length));
    }

    private SFChunk chunk(int id) {
        SFChunk chunk = getChunks().get(id);
        if (chunk == null) {
            throw new IllegalStateException("a pointer leads to the unknown chunk " + id);
        }
        return chunk;
    }

    @Override
    protected void readStoreHeader(boolean recoveryMode) {
        SFChunk last = block == 0 ? null : readChunkHeaderOptionally(block);
        if (last == null || readChunkHeaderAndFooter(block, last.id) == null) {
            // No block was named, or no whole chunk lies there. That need not be damage: a rewrite may have replaced
            // the file, and the node crashed before a checkpoint named the new block. Failing would discard that intact
            // file, so let MVStore search. In a truncated file it finds an older version, which the node notices by
            // comparing version numbers before it uses the file. A read error must fail here, or a chunk that is only
            // unreadable for now would count as lost.
            requireNoFailedRead();
            super.readStoreHeader(recoveryMode);
            return;
        }
        // A chunk's time counts from the store's creation. Set that as if this chunk had been written just now, so that
        // new chunks never seem older than it: MVStore goes by their ages when it reuses space.
        initializeCommonHeaderAttributes(getMvStore().getTimeAbsolute() - last.time);
        setLastChunk(last);
        // Reading the chunks adds them to those that the store knows.
        getChunksFromLayoutMap().forEach(chunk -> {});
        // MVStore's own search would have rebuilt the list of free space, so do that here.
        clear();
        for (SFChunk chunk : getChunks().values()) {
            markUsed(chunk.block * BLOCK_BYTES, chunk.len * BLOCK_BYTES);
            // No page of this chunk is in use. Its space is reused only if it is registered.
            if (chunk.maxLenLive == 0) {
                registerDeadChunk(chunk);
            }
        }
    }

    @Override
    public ByteBuffer readFully(@Nullable SFChunk chunk, long offset, int length) {
        try {
            return readFully(channel, offset, length);
        } catch (MVStoreException failure) {
            StoreFailure kind = StoreFailure.of(failure);
            // A read beyond the file's end is not remembered, because the disk has not failed: the bytes are not there.
            if (kind == StoreFailure.DAMAGED) {
                throw failure;
            }
            MVStoreException located = kind == StoreFailure.UNREADABLE
                    ? DataUtils.newMVStoreException(
                            DataUtils.ERROR_READING_FAILED,
                            "Reading failed at byte {0}",
                            Long.toString(offset),
                            new ReadError(getFileName(), offset, length, failure))
                    : failure;
            readFailure = located;
            throw located;
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException failure) {
            throw DataUtils.newMVStoreException(
                    DataUtils.ERROR_WRITING_FAILED, "Closing failed for file {0}", getFileName(), failure);
        } finally {
            // MVStore has bound this file unless it could not be opened.
            if (getMvStore() != null) {
                super.close();
            }
        }
    }

    @Override
    public void backup(ZipOutputStream out) {
        throw new UnsupportedOperationException("a backup reads the records");
    }
}
