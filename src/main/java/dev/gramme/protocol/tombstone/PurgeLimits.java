package dev.gramme.protocol.tombstone;

import dev.gramme.model.version.RetryWindow;

/**
 * When tombstones are purged.
 *
 * @param ageMillis tombstones and expired values must be this old, because a client may still retry an earlier write.
 *     Age alone never allows a purge: all members must agree
 * @param passGapMillis between two passes over the data
 * @param pageGapMillis between two pages of a pass
 */
public record PurgeLimits(long ageMillis, int passGapMillis, int pageGapMillis) {
    /** As long as {@link dev.gramme.model.version.ReplacedWrites} recognises a retry. */
    public static final long DEFAULT_AGE_MILLIS = RetryWindow.DAY_MILLIS;

    private static final int MIN_STUB_AFTER_MILLIS = 2_000;
    private static final int MAX_STUB_AFTER_MILLIS = 120_000;

    /**
     * An age that nothing reaches: this node does not purge. It is small enough for arithmetic with times not to
     * overflow.
     */
    public static final long NEVER = Long.MAX_VALUE / 4;

    public static final PurgeLimits DEFAULT = new PurgeLimits(DEFAULT_AGE_MILLIS, 600_000, 50);

    /** @throws IllegalArgumentException if a limit is out of range */
    public PurgeLimits {
        if (ageMillis < 0 || passGapMillis < 1 || pageGapMillis < 1) {
            throw new IllegalArgumentException(
                    "tombstones must be 0 or more milliseconds old, and passes and pages at least 1 millisecond apart; not "
                            + ageMillis + ", " + passGapMillis + ", " + pageGapMillis);
        }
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
            return new PurgeLimits(NEVER, passGapMillis, pageGapMillis);
        }
        return new PurgeLimits(millis, Math.clamp(millis, 1, passGapMillis), pageGapMillis);
    }
}
