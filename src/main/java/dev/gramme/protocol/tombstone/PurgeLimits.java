package dev.gramme.protocol.tombstone;

import dev.gramme.model.version.RetryWindow;

/**
 * When tombstones are purged, and how much a purge may write at once.
 *
 * <p>A node that has missed a purge quarantines the partition in one log entry, which also rewrites the node's own
 * recent versions and drops older hints. {@code keptBytes} limits its size.
 *
 * @param ageMillis tombstones and expired values must be this old, because a client may still retry an earlier write.
 *     Age alone never allows a purge: all members must agree
 * @param passGapMillis between two passes over the data
 * @param pageGapMillis between two pages of a pass
 * @param keptBytes the most bytes of states that stay when a partition is quarantined, and the most bytes of hints in
 *     the same log entry
 */
public record PurgeLimits(long ageMillis, int passGapMillis, int pageGapMillis, long keptBytes) {
    /** As long as {@link dev.gramme.model.version.ReplacedWrites} recognises a retry. */
    public static final long DEFAULT_AGE_MILLIS = RetryWindow.DAY_MILLIS;

    /** The highest {@link #keptBytes}, however many bytes the commit log can queue. */
    public static final long MAX_KEPT_BYTES = 4 << 20;

    /**
     * The log entry that quarantines a partition has two parts of this size, states and hints. So it takes at most a
     * third of the log's queue, unless a single state is larger.
     */
    private static final int SHARE_OF_QUEUE = 6;

    private static final int MIN_STUB_AFTER_MILLIS = 2_000;
    private static final int MAX_STUB_AFTER_MILLIS = 120_000;

    /**
     * An age that nothing reaches: this node does not purge. It is small enough for arithmetic with times not to
     * overflow.
     */
    static final long NEVER = Long.MAX_VALUE / 4;

    public static final PurgeLimits DEFAULT = new PurgeLimits(DEFAULT_AGE_MILLIS, 600_000, 50);

    /** @throws IllegalArgumentException if a limit is out of range */
    public PurgeLimits {
        if (ageMillis < 0 || passGapMillis < 1 || pageGapMillis < 1 || keptBytes < 1) {
            throw new IllegalArgumentException(
                    "tombstones must be 0 or more milliseconds old, passes and pages at least 1 millisecond apart,"
                            + " and records at least 1 byte long; not "
                            + ageMillis + ", " + passGapMillis + ", " + pageGapMillis + ", " + keptBytes);
        }
    }

    /** Limits with the largest log entries. */
    public PurgeLimits(long ageMillis, int passGapMillis, int pageGapMillis) {
        this(ageMillis, passGapMillis, pageGapMillis, MAX_KEPT_BYTES);
    }

    /**
     * Limits the log entries to what fits into the queue of a busy log. If the log refused such an entry again and
     * again, outdated data would stay in place.
     */
    public PurgeLimits withQueue(long queuedBytes) {
        return new PurgeLimits(
                ageMillis, passGapMillis, pageGapMillis, Math.clamp(queuedBytes / SHARE_OF_QUEUE, 1, MAX_KEPT_BYTES));
    }

    /**
     * Whether this node does not purge. It then asks no other node about purges, waits for none, and takes part in no
     * round.
     */
    public boolean isOff() {
        return ageMillis == NEVER;
    }

    /**
     * How long an expired value stays whole before a stub replaces it. Readers hide a stub whatever their own clocks
     * say. So this is at least as long as a correct clock may be ahead, or such a clock would make a value vanish early
     * for everybody.
     */
    public int stubAfterMillis() {
        return Math.clamp(ageMillis / 4, MIN_STUB_AFTER_MILLIS, MAX_STUB_AFTER_MILLIS);
    }

    /**
     * Sets the age, and shortens the pause between passes to that age if it is longer.
     *
     * @param millis 0 to disable purges
     */
    public PurgeLimits withAge(long millis) {
        if (millis == 0) {
            return new PurgeLimits(NEVER, passGapMillis, pageGapMillis, keptBytes);
        }
        return new PurgeLimits(millis, Math.clamp(millis, 1, passGapMillis), pageGapMillis, keptBytes);
    }
}
