package dev.gramme.storage.settings;

/**
 * How much of the heap a node's storage may use. The defaults are shares of the largest possible heap. So a node in a
 * small container slows down a bulk load, or refuses some of it, while a larger node uses its extra memory.
 *
 * @param stateCacheBytes of cached states, for all data loops together
 * @param openFileBytes of the Bloom filters and the page offsets of open partition files. The files have no cache for
 *     their blocks, but rely on the operating system's: a large cache in the heap lengthens the collector's
 *     pauses
 * @param unflushedBytes of states that are only in memory and in the commit log, until a checkpoint writes them to the
 *     files. If there are more, writes are refused.
 * @param queuedBytes of mutations that wait for the log. If there are more, large values are refused, and from an
 *     eighth more on, all writes
 */
public record StorageMemory(long stateCacheBytes, long openFileBytes, long unflushedBytes, long queuedBytes) {
    private static final long MEGABYTE = 1 << 20;
    private static final long MIN_SEGMENT_BYTES = 4 * MEGABYTE;
    private static final long MAX_SEGMENT_BYTES = 32 * MEGABYTE;
    private static final long MAX_QUEUED_BYTES = 256 * MEGABYTE;
    /** For each written page, of about 2,500 bytes, MVStore keeps an offset of 8 bytes in memory. */
    private static final int PAGE_BYTES_PER_OFFSET_BYTE = 300;

    public StorageMemory {
        if (stateCacheBytes < 0 || openFileBytes < 0 || unflushedBytes < 1 || queuedBytes < 1) {
            throw new IllegalArgumentException(
                    "the caches need 0 bytes or more, unflushed states and the queue 1 byte or"
                            + " more, not " + stateCacheBytes + ", " + openFileBytes + ", " + unflushedBytes + ", "
                            + queuedBytes);
        }
    }

    /** @param heapBytes the largest possible heap, as {@link Runtime#maxMemory} says it */
    public static StorageMemory ofHeap(long heapBytes) {
        return new StorageMemory(
                /* stateCacheBytes= */ heapBytes / 8,
                /* openFileBytes= */ heapBytes / 8,
                /* unflushedBytes= */ Math.max(1, heapBytes * 3 / 16),
                /* queuedBytes= */ Math.clamp(heapBytes / 16, 1, MAX_QUEUED_BYTES));
    }

    /**
     * The size of a segment of the commit log. The log pauses when four segments' worth of states wait in memory, which
     * is less than {@link #unflushedBytes}.
     */
    public static long segmentBytes(long heapBytes) {
        return Math.clamp(heapBytes / 32, MIN_SEGMENT_BYTES, MAX_SEGMENT_BYTES);
    }

    /** The size of the cache for ranges of deleted keys, which listings skip. Each partition has an equal share. */
    public long gapBytes() {
        return stateCacheBytes / 8;
    }

    /** The size of the cache for the files' inner pages, which take about 25 bytes for each block. */
    public long innerPageBytes() {
        return stateCacheBytes / 4;
    }

    /** The size of the cache for Bloom filters, which take 1.5 bytes for each key in each SSTable of a file. */
    public long filterBytes() {
        return openFileBytes * 3 / 4;
    }

    /**
     * A partition's file is reopened after a compaction once this much was written to it, because MVStore keeps the
     * offsets of written pages until the file is closed.
     */
    public long maxBytesWrittenWhileOpen(int files) {
        return (openFileBytes - filterBytes()) / files * PAGE_BYTES_PER_OFFSET_BYTE;
    }
}
