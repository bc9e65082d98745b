package dev.gramme.protocol.dataplane.background;

import dev.gramme.protocol.core.background.BackgroundWork;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Paces <em>recovery</em>, the work that restores lost replicas: rebuilds, and the transfers of a ring change that
 * excludes a member. It has an allowance of its own at the {@link AdaptiveRate}, so that it neither waits for other
 * work nor starves it. However slow clients are, it also gets a minimum, which counts payload only. Each kind of work
 * gets the whole minimum, because a node may give and take partitions at once. Not thread-safe.
 */
final class RecoveryRate {
    static final long LEAST_BYTES_PER_SECOND = 2 << 20;

    /** The minimum copies the data of the largest member in this time. */
    static final long MAX_RECOVERY_SECONDS = TimeUnit.HOURS.toSeconds(8);

    /** Each slice takes a round trip and often an fsync, so smaller ones would not reach the minimum. */
    private static final int SLICES_A_SECOND = 16;

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Set<BackgroundWork> KINDS =
            EnumSet.of(BackgroundWork.RANGES_GIVEN, BackgroundWork.RANGES_TAKEN, BackgroundWork.EXCHANGES);

    private final Map<BackgroundWork, Long> nextByMinimumNanos = new EnumMap<>(BackgroundWork.class);
    private long nextByRateNanos;
    private long usedNanos;
    private long minBytesPerSecond = LEAST_BYTES_PER_SECOND;

    void setLargestMember(long storedBytes) {
        minBytesPerSecond = Math.max(LEAST_BYTES_PER_SECOND, storedBytes / MAX_RECOVERY_SECONDS);
    }

    /** A slice may begin if the minimum or the adaptive rate allows it, so the higher of the two applies. */
    boolean isOpen(BackgroundWork work, long nowNanos) {
        return nowNanos - nextByMinimumNanos.getOrDefault(work, nowNanos) >= 0 || nowNanos - nextByRateNanos >= 0;
    }

    long minSliceBytes() {
        return minBytesPerSecond / SLICES_A_SECOND;
    }

    /** @param costNanos how long the slice takes at the adaptive rate, with its surcharges */
    void used(BackgroundWork work, long payloadBytes, long costNanos, long nowNanos) {
        nextByRateNanos = BackgroundController.delayed(hasRun() ? nextByRateNanos : nowNanos, costNanos, nowNanos);
        long payloadNanos = payloadBytes * SECOND_NANOS / minBytesPerSecond;
        long beforeNanos = nextByMinimumNanos.getOrDefault(work, nowNanos);
        // A slice is charged only when it arrives. Counting from now would add its time in flight to the pause, and the
        // rate would fall below the minimum. So count from when it was due, up to a quarter second ago.
        long fromNanos = Math.max(beforeNanos, nowNanos - SECOND_NANOS / 4);
        nextByMinimumNanos.put(
                work, Math.min(fromNanos + payloadNanos, nowNanos + BackgroundController.MAX_DEFICIT_NANOS));
        usedNanos = nowNanos;
    }

    /**
     * Whether a read of this kind may be for a recovery. Reads do not say whom they serve, so any within a second after
     * a recovery's slice counts. Charged to the shared rate, they would starve the other work, because a recovery goes
     * on at its minimum however low that rate is.
     */
    boolean mayBeReading(BackgroundWork work, long nowNanos) {
        return hasRun() && nowNanos - usedNanos < SECOND_NANOS && KINDS.contains(work);
    }

    private boolean hasRun() {
        return !nextByMinimumNanos.isEmpty();
    }
}
