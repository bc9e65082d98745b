package dev.gramme.storage.space;

import dev.gramme.storage.directory.Ballast;

/**
 * How the free space of the disk is shared at one moment. Clients' values get only the {@linkplain #headroom headroom}:
 * what is left after the flush of all accepted writes, a rewrite of the largest file, and the <em>reserve</em>. Without
 * headroom the node is <em>full</em>. Deletes, flushes and rewrites then use the reserve, except for its last part,
 * which is kept for the metadata files.
 *
 * @param baseBytes the reserve of an empty node, normally 64 MiB. The thresholds are fractions of it, ordered so that
 *     the work that frees space stops last: deletes need 3/64 to 5/64 of it free, flushes and rewrites 1/64 to 2/64
 * @param freeBytes as the file system reports them
 * @param ballastBytes the size of the {@link Ballast}, which is part of the reserve
 * @param liveBytes the size of the live data in the partition files
 * @param pendingBytes what the accepted writes still need in the log and in the files
 * @param largestRewriteBytes the room that is kept for rewrites, and for a salvage in progress
 * @param runningRewriteBytes what the rewrites and the salvage in progress have yet to write
 */
public record DiskBudget(
        long baseBytes,
        long freeBytes,
        long ballastBytes,
        long liveBytes,
        long pendingBytes,
        long largestRewriteBytes,
        long runningRewriteBytes) {
    private static final long MAX_EXTRA_RESERVE_BYTES = 1L << 30;

    /** Negative while the reserve is in use. The ballast is added, because it occupies a part of the reserve. */
    public long headroom() {
        return freeBytes - pendingBytes - largestRewriteBytes - baseBytes - extraReserve() + ballastBytes;
    }

    /** A larger node must store more tombstones before a rewrite frees anything. */
    private long extraReserve() {
        return Math.min(liveBytes / 100, MAX_EXTRA_RESERVE_BYTES);
    }

    /** A full node needs a margin to resume, so that it does not alternate with each write. */
    boolean isFull(boolean wasFull) {
        return headroom() < (wasFull ? baseBytes / 8 : 0);
    }

    /** How much a flush or a rewrite may write. */
    public long room() {
        return freeBytes - runningRewriteBytes - baseBytes / 64;
    }

    /** How much a further rewrite may write. It must not make the node full, but may use the reserve if it is full. */
    public long rewriteRoom(boolean isFull) {
        return isFull ? room() : Math.min(room(), headroom() + largestRewriteBytes - runningRewriteBytes);
    }

    /** Whether another step of a merge or rewrite could take the room of the metadata files. */
    public boolean isExhausted() {
        return freeBytes < baseBytes / 32;
    }

    /**
     * How much a merge within a file may write. It frees nothing, so it must leave the room for a rewrite alone, and
     * half the headroom to clients. A full node lends it a quarter of the reserve, because flushes of deletes still add
     * SSTables.
     */
    public long mergeRoom(boolean isFull) {
        return Math.min(room(), isFull ? headroom() + baseBytes / 4 : headroom() / 2);
    }

    /**
     * Whether further tombstones fit into the log, and then into the files. Pending writes count only up to a limit: if
     * another program has filled the disk, they may not fit at all until deletes have made them smaller.
     */
    boolean takesDeletes() {
        return room() - Math.min(pendingBytes, baseBytes / 32) > baseBytes / 32;
    }

    /**
     * If something else has filled the disk, not all memtables may fit. Flushing some of them frees no log segment, so
     * it must not take the room of the deletes that make the others smaller.
     */
    boolean mayFlush(long bytes) {
        return pendingBytes <= room() || bytes <= room() - baseBytes / 8;
    }

    /** Whether to flush early, because each write counts twice until then: in the log, and as pending. */
    boolean needsCheckpoint(long waitingBytes) {
        return waitingBytes > Math.max(headroom() / 4, baseBytes / 32);
    }

    /** The size that the ballast should have. */
    long wantedBallast() {
        if (headroom() < 0) {
            // The reserve is in use, so the ballast must not grow. Beyond a small shortfall, release all of it except
            // what the next starts need.
            return headroom() < -baseBytes / 8 ? Math.min(ballastBytes, Ballast.START_BYTES) : ballastBytes;
        }
        // The ballast grows with the data, so that an empty node takes little of the disk.
        long wanted = Math.min(baseBytes / 8 + liveBytes + pendingBytes, baseBytes / 2) + extraReserve();
        // A size near the wanted one stays, or the file would be resized and fsynced after every few writes.
        boolean isClose = ballastBytes > wanted - baseBytes / 64 && ballastBytes < wanted + baseBytes / 8;
        return isClose ? ballastBytes : wanted;
    }
}
