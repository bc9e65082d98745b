package dev.gramme.protocol.core;

import dev.gramme.model.version.HybridLogicalClock;

/**
 * Builds {@linkplain PurgeFences purge fences} that begin with a time, and reads that time. A <i>fence</i> is a number
 * that orders the purges of a partition's tombstones; nodes refuse data whose fence is lower than that of their last
 * purge. The time lets a restore tell whether a backup is recent enough not to bring back deleted values.
 *
 * <p>The upper bits of a fence are seconds since 1970. A purge forgets only tombstones that were written before the
 * time of its fence, and its fence is higher than any that the node which leads the purge has heard of. So every
 * tombstone that was ever purged up to a fence is older than the time of that fence. If a partition has more than one
 * purge a second, the times of its fences run ahead of the clock, which does no harm.
 *
 * <p>A backup that holds everything written before some time therefore has every tombstone that a purge up to that time
 * can remove. So it may carry the fence of that time, even if no purge has used it yet: {@link #ofBackup}.
 */
public final class FenceTimestamps {
    /**
     * The largest difference between two clocks of a cluster that backups allow for. Also,
     * what was written so long ago is not only in a message or in a request in progress: it is on a disk, or lost.
     */
    public static final long CLOCK_MARGIN_MILLIS = HybridLogicalClock.MAX_DRIFT_MILLIS;

    /** The bits below the seconds, which make the fence of each purge unique. */
    public static final int UNIQUE_BITS = 27;

    private static final int MILLIS_PER_SECOND = 1_000;

    private FenceTimestamps() {}

    /**
     * The fence for the next purge round.
     *
     * @param highest the highest fence that the leader has heard of
     * @param latestMillis when the latest tombstone was written that the round may purge
     * @param mixed a well mixed number that differs for each round; its first bits become the unique part
     */
    public static long next(long highest, long latestMillis, long mixed) {
        long seconds = Math.max((highest >> UNIQUE_BITS) + 1, Math.floorDiv(latestMillis, MILLIS_PER_SECOND) + 1);
        return seconds << UNIQUE_BITS | mixed >>> (Long.SIZE - UNIQUE_BITS);
    }

    /** Returns the time of a fence, in milliseconds since the epoch. All that was purged up to it is older. */
    public static long millisOf(long fence) {
        return (fence >> UNIQUE_BITS) * MILLIS_PER_SECOND;
    }

    /**
     * The fence of a backup to which all members gave what they had, while none of them had purged what another one
     * still held. Such a backup has every tombstone that was written at least the clock margin before it. So no
     * tombstone that is ever purged up to this fence is missing from it.
     *
     * @param wallMillis the earliest time at which a member read its part, by that member's clock
     */
    public static long ofBackup(long wallMillis) {
        return Math.max(0, Math.floorDiv(wallMillis - CLOCK_MARGIN_MILLIS, MILLIS_PER_SECOND)) << UNIQUE_BITS;
    }
}
