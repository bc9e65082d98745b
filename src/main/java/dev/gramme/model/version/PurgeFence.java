package dev.gramme.model.version;

/**
 * A fencing token that orders the purges of one partition's tombstones, so that deleted values never come back.
 *
 * <p>Once a tombstone is gone, a delayed copy of the old value would look like a new write. So each purge has a fence
 * that is newer than all before it. Requests, states and backups carry the fence under which they began, and a node
 * that has purged refuses those with an older one. The package {@code protocol.tombstone} describes the protocol.
 *
 * <p>A fence begins with a time, which lets a restore tell whether a backup is recent enough. A purge forgets only
 * tombstones that were written before the time of its fence, and its fence is newer than any known to its
 * <em>leader</em>, the node that runs the purge. So every tombstone that was ever purged up to a fence is older than
 * the time of that fence. That time may be a little ahead of the clock.
 *
 * @param value the form in messages, files and JSON: seconds since 1970, followed by {@link #UNIQUE_BITS} bits
 */
public record PurgeFence(long value) {
    /** Older than any purge. It also stands for a fence that is unknown. */
    public static final PurgeFence NONE = new PurgeFence(0);

    /**
     * Newer than any purge. It has two uses. A joining node does not know the past purges yet, so it takes this as its
     * minimum, and refuses all data with an ordinary fence. And data or a request that carries it is never refused as
     * outdated, and delays no purge.
     */
    public static final PurgeFence HIGHEST = new PurgeFence(Long.MAX_VALUE);

    /**
     * The largest difference between two clocks of a cluster that backups allow for. It also far exceeds the life of a
     * message or a request, so a write of this age has either reached a disk or is lost.
     */
    public static final long CLOCK_MARGIN_MILLIS = HybridLogicalClock.MAX_DRIFT_MILLIS;

    /** The bits below the seconds, which make the fence of each purge unique. */
    public static final int UNIQUE_BITS = 27;

    private static final int MILLIS_PER_SECOND = 1_000;

    /** Returns the fence with this {@link #value}, without allocating for {@link #NONE}. */
    public static PurgeFence of(long value) {
        return value == 0 ? NONE : new PurgeFence(value);
    }

    /**
     * Returns the fence of a complete backup: every member has contributed its data, and no purge was half done, with a
     * tombstone gone at one member and still held by another. Such a backup has every tombstone that was written at
     * least the clock margin before it, and so all that a purge up to that time can remove. It may carry the fence of
     * that time even if no purge has used it.
     *
     * @param wallMillis the earliest time at which a member read its part, by that member's clock
     */
    public static PurgeFence ofBackup(long wallMillis) {
        return of(Math.max(0, Math.floorDiv(wallMillis - CLOCK_MARGIN_MILLIS, MILLIS_PER_SECOND)) << UNIQUE_BITS);
    }

    public static PurgeFence max(PurgeFence a, PurgeFence b) {
        return a.isAtLeast(b) ? a : b;
    }

    public static PurgeFence min(PurgeFence a, PurgeFence b) {
        return a.isAtMost(b) ? a : b;
    }

    /**
     * Returns the fence for the next purge, if this is the newest one that the leader has heard of.
     *
     * @param latestMillis when the latest tombstone was written that the purge may remove
     * @param mixed a well mixed number that differs for each purge; its high bits become the unique part
     */
    public PurgeFence next(long latestMillis, long mixed) {
        // At least a second after this fence, so that it is newer whatever its unique bits are. And after the latest
        // tombstone, or a restore would accept a backup that lacks it.
        long seconds = Math.max((value >> UNIQUE_BITS) + 1, Math.floorDiv(latestMillis, MILLIS_PER_SECOND) + 1);
        return of(seconds << UNIQUE_BITS | mixed >>> (Long.SIZE - UNIQUE_BITS));
    }

    /** Returns the time of this fence, in milliseconds since the epoch. All that was purged up to it is older. */
    public long millis() {
        return (value >> UNIQUE_BITS) * MILLIS_PER_SECOND;
    }

    public boolean isNone() {
        return value == 0;
    }

    public boolean isOlderThan(PurgeFence other) {
        return value < other.value;
    }

    public boolean isNewerThan(PurgeFence other) {
        return value > other.value;
    }

    public boolean isAtLeast(PurgeFence other) {
        return value >= other.value;
    }

    public boolean isAtMost(PurgeFence other) {
        return value <= other.value;
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
