package dev.gramme.protocol.dataplane.background;

/**
 * The bytes per second that a node allows its background work, such as repair, while there are clients. The
 * {@link BackgroundController} calls {@link #lower} when their requests are slow, and {@link #raise} when they are not
 * and work is waiting. Like TCP's congestion window (RFC 5681), it doubles until clients first notice the work, and is
 * halved whenever they do. After that it grows by a share that rises for as long as their latency stays as usual, so it
 * approaches a real limit with care, and recovers from a hiccup within seconds. Not thread-safe.
 */
final class AdaptiveRate {
    static final double MIN_BYTES_PER_SECOND = 512 << 10;
    static final double MAX_BYTES_PER_SECOND = 256 << 20;

    /** Slow answers below this rate hardly come from background work, so they do not end the doubling. */
    private static final double HARMLESS_BYTES_PER_SECOND = 4 * MIN_BYTES_PER_SECOND;

    private static final double FIRST_RAISE = 0.01;
    private static final double RAISE_GROWTH = 1.4;

    /** The raise in place of a doubling, once latency is above the usual. */
    private static final double CAUTIOUS_START_RAISE = 0.25;

    private double bytesPerSecond = MIN_BYTES_PER_SECOND;

    /** The fraction by which the rate last grew: 0.01 is one percent, and 1 is a doubling. */
    private double raise = FIRST_RAISE;

    /** Whether the rate is still in its phase of doubling, like TCP's slow start. */
    private boolean isStarting = true;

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
        isStarting &= bytesPerSecond < HARMLESS_BYTES_PER_SECOND;
        raise = FIRST_RAISE;
        bytesPerSecond = Math.max(MIN_BYTES_PER_SECOND, bytesPerSecond * share);
    }

    /** @param isLatencyUsual whether latency is about the same as without background work */
    void raise(boolean isLatencyUsual) {
        if (isStarting) {
            raise = isLatencyUsual ? 1 : CAUTIOUS_START_RAISE;
        } else {
            raise = isLatencyUsual ? Math.min(1, raise * RAISE_GROWTH) : FIRST_RAISE;
        }
        bytesPerSecond = Math.min(MAX_BYTES_PER_SECOND, bytesPerSecond * (1 + raise));
    }

    /** The work or the clients have gone, so the last limit says little about the next one (RFC 5681, 4.1). */
    void startAgain() {
        isStarting = true;
        bytesPerSecond = Math.min(bytesPerSecond, HARMLESS_BYTES_PER_SECOND);
    }
}
