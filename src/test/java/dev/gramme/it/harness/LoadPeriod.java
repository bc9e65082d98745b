package dev.gramme.it.harness;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** The latencies in one period of a test, from when a request was due until it succeeded, including retries. */
public final class LoadPeriod {
    private static final int DIGITS = 3;
    private static final double P99 = 99;

    private final String name;
    private final long began = System.nanoTime();
    private volatile long ended;
    private final Histogram puts = new ConcurrentHistogram(DIGITS);
    private final Histogram gets = new ConcurrentHistogram(DIGITS);
    private final AtomicInteger longestRun = new AtomicInteger();
    private final AtomicLong lastSuccess = new AtomicLong(began);
    private final AtomicLong longestGap = new AtomicLong();
    private final Map<String, LongAdder> repeats = new ConcurrentSkipListMap<>();

    public LoadPeriod(String name) {
        this.name = name;
    }

    public void put(Duration latency) {
        puts.recordValue(latency.toNanos() / 1_000);
        succeeded();
    }

    public void get(Duration latency) {
        gets.recordValue(latency.toNanos() / 1_000);
        succeeded();
    }

    private void succeeded() {
        long now = System.nanoTime();
        longestGap.accumulateAndGet(now - lastSuccess.getAndSet(now), Math::max);
    }

    /**
     * Counts a retry.
     *
     * @param before the number of earlier retries of the same request
     */
    public void repeat(int before, String reason) {
        repeats.computeIfAbsent(reason, ignored -> new LongAdder()).increment();
        longestRun.accumulateAndGet(before + 1, Math::max);
    }

    /** Returns the most retries that a single request needed. */
    public int longestRun() {
        return longestRun.get();
    }

    public void end() {
        ended = System.nanoTime();
    }

    public long operations() {
        return puts.getTotalCount() + gets.getTotalCount();
    }

    public Map<String, LongAdder> repeats() {
        return repeats;
    }

    // Latencies in milliseconds.

    public double putP99() {
        return puts.getValueAtPercentile(P99) / 1_000.0;
    }

    public double getP99() {
        return gets.getValueAtPercentile(P99) / 1_000.0;
    }

    public double putP999() {
        return puts.getValueAtPercentile(99.9) / 1_000.0;
    }

    public double getP999() {
        return gets.getValueAtPercentile(99.9) / 1_000.0;
    }

    public double putMean() {
        return puts.getMean() / 1_000.0;
    }

    public double getMean() {
        return gets.getMean() / 1_000.0;
    }

    public static String header() {
        return "| period | seconds | requests | puts: p50 | p99 | p99.9 | max | gets: p50 | p99 | p99.9 | max |"
                + " longest time without service | repeated |\n"
                + "|---|---|---|---|---|---|---|---|---|---|---|---|---|\n";
    }

    /** Returns a row of the table, with latencies in milliseconds. */
    public String row() {
        double seconds = ((ended == 0 ? System.nanoTime() : ended) - began) / 1e9;
        return String.format(
                Locale.ROOT,
                "| %s | %.1f | %d %s%s | %.1f | %s |%n",
                name,
                seconds,
                operations(),
                of(puts),
                of(gets),
                longestGap.get() / 1e6,
                repeats.isEmpty() ? "none" : repeats + ", at most " + longestRun + " for one request");
    }

    private static String of(Histogram histogram) {
        return String.format(
                Locale.ROOT,
                "| %.1f | %.1f | %.1f | %.1f ",
                histogram.getValueAtPercentile(50) / 1e3,
                histogram.getValueAtPercentile(P99) / 1e3,
                histogram.getValueAtPercentile(99.9) / 1e3,
                histogram.getMaxValue() / 1e3);
    }
}
