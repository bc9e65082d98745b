package dev.gramme.storage.file;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.h2.mvstore.FileStore;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.WriteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Lends one write buffer to all H2 MVStores of a node in turn; there is one for each partition's file, and one for the
 * hints. By itself, every MVStore that was ever written to keeps a buffer of a megabyte or more: with 256 stores that
 * is more than a small heap has. A store that writes while the buffer is lent uses a new one, and does not keep it.
 * Also counts what the stores read and write.
 */
public final class WriteBuffers {
    private final AtomicReference<@Nullable WriteBuffer> spare = new AtomicReference<>();
    private final AtomicLong writtenBytes = new AtomicLong();
    private final LongAdder reads = new LongAdder();
    private final LongAdder readBytes = new LongAdder();
    private final BackgroundReads background = new BackgroundReads();

    /** How often all stores have read from their files. From any thread. */
    public long reads() {
        return reads.sum();
    }

    public long readBytes() {
        return readBytes.sum();
    }

    public BackgroundReads backgroundReads() {
        return background;
    }

    void read(long bytes) {
        background.read(bytes);
        reads.increment();
        readBytes.add(bytes);
    }

    /** How many bytes all stores have written to their files. From any thread. */
    public long writtenBytes() {
        return writtenBytes.get();
    }

    /** Counts bytes that a store has written to its file. */
    void wrote(long bytes) {
        writtenBytes.addAndGet(bytes);
    }

    /** Runs {@code write}, which writes to {@code store}, with the buffer. */
    void lend(MVStore store, Runnable write) {
        FileStore<?> file = store.getFileStore();
        WriteBuffer lent = Objects.requireNonNullElseGet(spare.getAndSet(null), ErasingBuffer::new);
        // MVStore has a pool of buffers for each file. "Releasing" puts ours into it, and "getting" takes it out again.
        file.releaseWriteBuffer(lent);
        WriteBuffer used;
        try {
            write.run();
        } finally {
            used = file.getWriteBuffer();
        }
        // MVStore replaces a buffer that has grown too large. After a failed write, nobody knows how much is in it.
        if (used instanceof ErasingBuffer) {
            spare.set(used);
        }
    }

    /**
     * MVStore pads a chunk to whole blocks with whatever its buffer holds. That would copy values into other files,
     * where no erasure looks for them. It clears a buffer before each use, and this one then zeroes its last chunk.
     */
    private static final class ErasingBuffer extends WriteBuffer {
        @Override
        public WriteBuffer clear() {
            ByteBuffer last = getBuffer();
            int chunkBytes = last.limit() < last.capacity() ? last.limit() : last.position();
            Arrays.fill(last.array(), 0, chunkBytes, (byte) 0);
            return super.clear();
        }
    }
}
