package dev.gramme.model.version;

/**
 * A hybrid logical clock (Kulkarni et al. 2014, "Logical Physical Clocks"). A reading is one comparable long: 48 bits
 * of wall-clock milliseconds and 16 bits of a logical counter. It follows the wall clock, but never goes back, and
 * stays ahead of the readings that it has seen from other nodes. Not thread-safe; each of a node's event loops has its
 * own.
 */
public final class HybridLogicalClock {
    /**
     * Readings that are further ahead of this node's wall clock are ignored, so that one broken clock can't mislead all
     * others.
     */
    public static final long MAX_DRIFT_MILLIS = 3_600_000;

    static final int LOGICAL_BITS = 16;

    private long last;

    /** Returns a reading above all earlier ones and all observed ones. */
    public long tick(long wallMillis) {
        last = Math.max(last + 1, wallMillis << LOGICAL_BITS);
        return last;
    }

    /**
     * Returns a reading for a write by a client that has seen versions up to {@code seen}. It is above all earlier
     * readings and above {@code seen}, even if {@code seen} is too far ahead to be followed. In that case only this
     * reading is ahead, not the clock. Last-write-wins relies on it: a version is later than those it replaces (see
     * {@link VersionSet#put}).
     *
     * @param seen the highest time among the versions that the client has seen, or that the changed state contains; 0
     *     if there are none
     */
    public long tickAfter(long seen, long wallMillis) {
        observe(seen, wallMillis);
        return Math.max(tick(wallMillis), seen + 1);
    }

    /** Moves the clock above the reading of another node. */
    public void observe(long time, long wallMillis) {
        if (millis(time) <= wallMillis + MAX_DRIFT_MILLIS) {
            last = Math.max(last, time);
        }
    }

    /** Returns the first reading of this millisecond. */
    public static long firstOf(long wallMillis) {
        return wallMillis << LOGICAL_BITS;
    }

    /** Returns the wall-clock part of a reading, in milliseconds since the epoch. */
    public static long millis(long time) {
        return time >>> LOGICAL_BITS;
    }
}
