package dev.gramme.protocol.core.background;

/**
 * Decides how urgent a kind of reclaiming is, from the time that its passes take.
 *
 * <p>A pass handles what has become due during the one before. One long pass therefore only shows a backlog, as after
 * an outage, but two in a row show that keys become due about as fast as they are reclaimed. Only then are writers
 * slowed down, and only while there is progress, because nothing else gains from it. Not thread-safe.
 */
public final class ReclaimPace {
    /** How long a delay of writers outlasts the last progress. */
    public static final int LAPSE_MILLIS = 5_000;

    static final int MAX_DELAY_MILLIS = 1_000;

    /** Passes may always take this long without delaying writers. */
    private static final int MIN_ALLOWED_MILLIS = 20_000;

    /** The delay for passes that take twice as long as allowed. */
    private static final int DELAY_STEP_MILLIS = 100;

    /** Any more time per key is spent on searching or on waiting for other nodes, and does not count as work. */
    private static final long MAX_NANOS_PER_KEY = 5_000_000;

    private final int intervalMillis;

    private boolean hasProgress;
    private long firstProgressNanos;
    private long lastProgressNanos;

    /** How long the current pass has worked, and the two before it. */
    private long workNanos;

    private long previousWorkNanos;
    private long earlierWorkNanos;

    /** @param intervalMillis the pause between two passes that find nothing */
    public ReclaimPace(int intervalMillis) {
        this.intervalMillis = intervalMillis;
    }

    public void reclaimed(int keys, long nowNanos) {
        if (keys == 0) {
            return;
        }
        if (hasProgress) {
            workNanos += Math.min(nowNanos - lastProgressNanos, keys * MAX_NANOS_PER_KEY);
        } else {
            hasProgress = true;
            firstProgressNanos = nowNanos;
        }
        lastProgressNanos = nowNanos;
    }

    /** Ends a pass, and returns the pause before the next one in milliseconds: the interval less the time worked. */
    public int endPass() {
        earlierWorkNanos = previousWorkNanos;
        previousWorkNanos = workNanos;
        workNanos = 0;
        hasProgress = false;
        return (int) Math.max(0, intervalMillis - millis(previousWorkNanos));
    }

    /**
     * Whether the pass no longer yields to clients, because it has taken half of the interval, or the last one more
     * than all of it. Yielding any longer would let due keys pile up from pass to pass. A pass that has reclaimed
     * nothing is only searching, which is never urgent.
     */
    public boolean isHurried(long nowNanos) {
        return hasProgress
                && (millis(nowNanos - firstProgressNanos) > intervalMillis / 2
                        || millis(previousWorkNanos) > intervalMillis);
    }

    /** How long the answers to writers should be held back. */
    public int writerDelayMillis(long nowNanos) {
        long allowedMillis = Math.max(MIN_ALLOWED_MILLIS, 2L * intervalMillis);
        // How long two passes in a row have both worked: the previous one, and the current or the earlier one.
        long sustainedMillis = millis(Math.min(previousWorkNanos, Math.max(workNanos, earlierWorkNanos)));
        if (sustainedMillis <= allowedMillis || millis(nowNanos - lastProgressNanos) > LAPSE_MILLIS) {
            return 0;
        }
        return (int) Math.min(MAX_DELAY_MILLIS, DELAY_STEP_MILLIS * (sustainedMillis - allowedMillis) / allowedMillis);
    }

    private static long millis(long nanos) {
        return nanos / 1_000_000;
    }
}
