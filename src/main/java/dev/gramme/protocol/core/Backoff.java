package dev.gramme.protocol.core;

/** Exponential backoff: the pause before a retry doubles with each failure, up to a maximum. Not thread-safe. */
public final class Backoff {
    /** Scatters similar seeds (Fibonacci hashing). A random generator would keep the simulator from replaying a run. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final long firstMillis;
    private final long maxMillis;
    private long nextMillis;
    /** False while {@link #resumeNanos} means nothing: the monotonic clock has no value that is always in the past. */
    private boolean paused;

    private long resumeNanos;

    public Backoff(long firstMillis, long maxMillis) {
        this.firstMillis = firstMillis;
        this.maxMillis = maxMillis;
        this.nextMillis = firstMillis;
    }

    /** Counts a failure, and returns the pause for a caller that has its own timer. */
    public long nextMillis() {
        long millis = nextMillis;
        nextMillis = Math.min(2 * millis, maxMillis);
        return millis;
    }

    /**
     * Like {@link #nextMillis}, but shortens the pause by up to half, so that rivals do not retry at the same time.
     *
     * @param seed any number that differs between the rivals and between attempts, such as an id plus the time
     */
    public long nextJitteredMillis(long seed) {
        long millis = nextMillis();
        return millis - ((seed * GOLDEN_RATIO) >>> Integer.SIZE) % (millis / 2 + 1);
    }

    /** Counts a failure, and starts the pause. */
    public void failed(long nowNanos) {
        pause(nextMillis(), nowNanos);
    }

    /** Starts a pause of a fixed length, without counting a failure. */
    public void pause(long millis, long nowNanos) {
        paused = true;
        resumeNanos = nowNanos + millis * EventContext.NANOS_PER_MILLI;
    }

    /** Whether the next attempt may begin. */
    public boolean isDue(long nowNanos) {
        return !paused || nowNanos - resumeNanos >= 0;
    }

    /** Ends the pause, and forgets the failures. */
    public void reset() {
        nextMillis = firstMillis;
        paused = false;
    }
}
