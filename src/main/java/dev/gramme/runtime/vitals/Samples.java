package dev.gramme.runtime.vitals;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** The values of the last seconds. */
final class Samples {
    private record Sample(long nanos, long value) {}

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private final long keptNanos;
    private long lastTotal;

    Samples(int seconds) {
        keptNanos = TimeUnit.SECONDS.toNanos(seconds);
    }

    void add(long value, long nowNanos) {
        samples.addLast(new Sample(nowNanos, value));
        while (nowNanos - samples.getFirst().nanos >= keptNanos) {
            samples.removeFirst();
        }
    }

    /** Adds the growth of a counter since the last call. */
    void addGrowth(long total, long nowNanos) {
        add(total - lastTotal, nowNanos);
        lastTotal = total;
    }

    void clear() {
        samples.clear();
    }

    long sum() {
        return values().sum();
    }

    long min() {
        return values().min().orElse(0);
    }

    long max() {
        return values().max().orElse(0);
    }

    long median() {
        return values().sorted().skip(samples.size() / 2).findFirst().orElse(0);
    }

    /** The median of the values above 0; 0 if there are fewer than {@code least}. */
    long medianOfPositive(int least) {
        long[] sorted = values().filter(value -> value > 0).sorted().toArray();
        return sorted.length < least ? 0 : sorted[sorted.length / 2];
    }

    /** For values that are nanoseconds, the share of the kept time that they add up to. */
    double share() {
        return Math.min(1, (double) sum() / keptNanos);
    }

    private LongStream values() {
        return samples.stream().mapToLong(Sample::value);
    }
}
