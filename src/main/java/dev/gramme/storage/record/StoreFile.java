package dev.gramme.storage.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.zip.ZipOutputStream;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.FileStore;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.RandomAccessStore;
import org.h2.mvstore.SFChunk;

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

    /** @param block where the chunk of the version to open begins; 0 to let MVStore search */
    StoreFile(Map<String, Object> config, long block, FileChannel channel) {
        super(config);
        this.channel = channel;
        this.block = block;
    }

    /** Opens a store on this file. Closing the store closes the file. */
    MVStore openStore() {
        // autoCommitDisabled: otherwise each store has a thread of its own. autoCommitBufferSize(0): only this package
        // commits.
        return new MVStore.Builder()
                .adoptFileStore(this)
                .autoCommitDisabled()
                .autoCommitBufferSize(0)
                .open();
    }

    /** Where the chunk of the last version begins; 0 if there is none. */
    static long lastBlock(FileStore<?> file) {
        return file instanceof StoreFile store && store.lastChunk != null ? store.lastChunk.block : 0;
    }

    @Override
    protected void readStoreHeader(boolean recoveryMode) {
        SFChunk last = block == 0 ? null : readChunkHeaderOptionally(block);
        if (last == null || readChunkHeaderAndFooter(block, last.id) == null) {
            super.readStoreHeader(recoveryMode);
            return;
        }
        // As if the version had been written just now: MVStore compares the ages of chunks, and no time may run back.
        initializeCommonHeaderAttributes(getMvStore().getTimeAbsolute() - last.time);
        setLastChunk(last);
        // Reading the chunks adds them to those that the store knows.
        getChunksFromLayoutMap().forEach(chunk -> {});
        clear();
        for (SFChunk chunk : getChunks().values()) {
            markUsed(chunk.block * BLOCK_BYTES, chunk.len * BLOCK_BYTES);
            if (chunk.maxLenLive == 0) {
                registerDeadChunk(chunk);
            }
        }
    }

    @Override
    public ByteBuffer readFully(SFChunk chunk, long offset, int length) {
        return readFully(channel, offset, length);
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
