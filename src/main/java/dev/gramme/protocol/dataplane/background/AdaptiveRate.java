package dev.gramme.protocol.dataplane.background;

/**
 * The bytes per second that a node allows its background work, such as repair, while there are clients. The
 * {@link BackgroundController} calls {@link #lower} when their requests are slow, and {@link #raise} when they are not
 * and work is waiting. Not thread-safe.
 *
 * <p>Like TCP's congestion window (RFC 5681), the rate is halved when clients notice the work. But it has no phase of
 * doubling, because clients would pay for the overshoot at each start. It grows by a share that rises for as long as
 * their latency stays as usual. So short work ends near the lowest rate, and long work reaches the highest within
 * seconds.
 */
final class AdaptiveRate {
    static final double MIN_BYTES_PER_SECOND = 512 << 10;
    static final double MAX_BYTES_PER_SECOND = 256 << 20;

    private static final double FIRST_RAISE = 0.01;
    private static final double RAISE_GROWTH = 1.4;

    private static final double MAX_RAISE = 0.3;

    private double bytesPerSecond = MIN_BYTES_PER_SECOND;

    /** The fraction by which the rate last grew: 0.01 is one percent. */
    private double raise = FIRST_RAISE;

    double bytesPerSecond() {
        return bytesPerSecond;
    }

    void lower() {
        shrinkTo(0.5);
    }

    /** Latency is clearly above the usual, but not slow yet. Waiting until it is would double the 99th percentile. */
    void ease() {
        shrinkTo(0.8);
    }

    private void shrinkTo(double share) {

        raise = FIRST_RAISE;
        bytesPerSecond = Math.max(MIN_BYTES_PER_SECOND, bytesPerSecond * share);
    }

    /** @param isLatencyUsual whether latency is about the same as without background work */
    void raise(boolean isLatencyUsual) {
        // Unusual latency shows that the limit is near, so approach it in smaller steps.
        raise = isLatencyUsual ? Math.min(MAX_RAISE, raise * RAISE_GROWTH) : Math.max(FIRST_RAISE, raise / 4);
        bytesPerSecond = Math.min(MAX_BYTES_PER_SECOND, bytesPerSecond * (1 + raise));
    }

    /** The work or the clients have gone, so the last limit says little about the next one (RFC 5681, 4.1). */
    void startAgain() {
        shrinkTo(0);
    }
}
