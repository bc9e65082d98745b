package dev.gramme.runtime.vitals;

import java.util.Optional;
import java.util.function.LongSupplier;

/** Finds the typical duration of an operation: the median of each second's mean, which one stall does not move. */
final class LatencySensor {
    private static final int MIN_SECONDS = 5;

    private final String what;
    private final LongSupplier count;
    private final LongSupplier totalNanos;
    private final String advice;
    private final Samples meanNanos = new Samples(Vitals.WINDOW_SECONDS);
    private long lastCount;
    private long lastTotalNanos;

    LatencySensor(String what, LongSupplier count, LongSupplier totalNanos, String advice) {
        this.what = what;
        this.count = count;
        this.totalNanos = totalNanos;
        this.advice = advice;
    }

    Optional<Vitals.Latency> sample(long nowNanos) {
        long operations = count.getAsLong() - lastCount;
        long nanos = totalNanos.getAsLong() - lastTotalNanos;
        lastCount += operations;
        lastTotalNanos += nanos;
        meanNanos.add(operations == 0 ? 0 : nanos / operations, nowNanos);
        long typicalNanos = meanNanos.medianOfPositive(MIN_SECONDS);
        return typicalNanos == 0 ? Optional.empty() : Optional.of(new Vitals.Latency(what, typicalNanos / 1e6, advice));
    }
}
