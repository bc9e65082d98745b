package dev.gramme.protocol.dataplane.background;

import dev.gramme.protocol.core.background.BackgroundWork;
import java.util.Map;

/**
 * Shows operators how a node has throttled its background work since its start.
 *
 * @param bytesPerSecond the present rate
 * @param lowered how often the rate was lowered
 * @param raised how often it was raised
 * @param work what each kind of work has been granted
 * @param foreground the measurements of what clients notice, such as the latency of reads
 */
public record BackgroundStatistics(
        double bytesPerSecond,
        long lowered,
        long raised,
        Map<BackgroundWork, Work> work,
        Map<LatencySignal, SignalStatistics> foreground) {
    /**
     * @param slices admitted slices
     * @param bytes their size
     * @param heldBack requests for a slice that were refused
     * @param waiting loops or threads with this kind of work that were refused a moment ago and wait for their turn
     */
    public record Work(long slices, long bytes, long heldBack, int waiting) {
        public static final Work NONE = new Work(0, 0, 0, 0);

        Work plus(Work other) {
            return new Work(
                    slices + other.slices, bytes + other.bytes, heldBack + other.heldBack, waiting + other.waiting);
        }
    }

    /**
     * One measurement, in its own unit: nanoseconds, or a number of events.
     *
     * @param quietP99 the 99th percentile without background work; 0 while it is not known
     * @param limit samples above this are slow
     * @param slow the number of slow samples during background work
     */
    public record SignalStatistics(long quietP99, long limit, long slow) {
        public static final SignalStatistics NONE = new SignalStatistics(0, 0, 0);
    }
}
