package dev.gramme.runtime.vitals;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Turns the totals of the garbage collector and the kernel into the shares of a {@link Vitals.Machine}. */
final class MachineRates {
    /** Losses in fewer intervals were a burst, such as the packets for a peer that has just died. */
    private static final int MIN_LOSSY_INTERVALS = 3;

    private static final int MIN_LOST_PER_INTERVAL = 3;

    record Totals(long gcMillis, long cpuPeriods, long throttledPeriods, long sentPackets, long lostPackets) {}

    private final Samples gcNanos = new Samples(Vitals.WINDOW_SECONDS);
    private final Samples periods = new Samples(Vitals.WINDOW_SECONDS);
    private final Samples throttled = new Samples(Vitals.WINDOW_SECONDS);
    private final Samples sent = new Samples(Vitals.WINDOW_SECONDS);
    private final Samples lost = new Samples(Vitals.WINDOW_SECONDS);
    private @Nullable Totals last;

    Vitals.Machine sample(Totals now, long nowNanos) {
        Totals before = last == null ? now : last;
        last = now;
        // One collection during which the process was frozen must not fill the whole window.
        long gcMillis = Math.min(now.gcMillis - before.gcMillis, 1_000L * MachineSensors.INTERVAL_SECONDS);
        gcNanos.add(TimeUnit.MILLISECONDS.toNanos(gcMillis), nowNanos);
        periods.add(now.cpuPeriods - before.cpuPeriods, nowNanos);
        throttled.add(now.throttledPeriods - before.throttledPeriods, nowNanos);
        sent.add(now.sentPackets - before.sentPackets, nowNanos);
        lost.add(now.lostPackets - before.lostPackets, nowNanos);
        boolean isLossy = lost.medianOfPositive(MIN_LOSSY_INTERVALS) >= MIN_LOST_PER_INTERVAL;
        return new Vitals.Machine(gcNanos.share(), ratio(throttled, periods), isLossy ? ratio(lost, sent) : 0);
    }

    private static double ratio(Samples part, Samples whole) {
        return whole.sum() <= 0 ? 0 : Math.clamp((double) part.sum() / whole.sum(), 0, 1);
    }
}
