package dev.gramme.storage.log;

import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Measures the fsyncs of the commit log, one at a time, for the metrics and for warnings about a slow or stalled disk.
 * Thread-safe.
 */
public final class FsyncTimes {
    /** Enough that a short stall of the disk does not move the median. */
    private static final int KEPT = 64;

    private static final int MIN_SAMPLES = 8;

    /**
     * A very slow disk may not complete {@link #MIN_SAMPLES} fsyncs in a minute, and would never be noticed. So three
     * suffice if their median is this long.
     */
    private static final long VERY_SLOW_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final long[] durationsNanos = new long[KEPT];
    private final long[] endsNanos = new long[KEPT];
    private long count;
    private long totalNanos;
    private boolean isPending;
    private long beganNanos;
    private LongConsumer listener = nanos -> {};

    /** @param listener receives the duration of each further fsync in nanoseconds, and must not block */
    public synchronized void listen(LongConsumer listener) {
        this.listener = listener;
    }

    synchronized void begin(long nowNanos) {
        isPending = true;
        beganNanos = nowNanos;
    }

    synchronized void end(long nowNanos) {
        isPending = false;
        int slot = (int) (count++ % KEPT);
        durationsNanos[slot] = nowNanos - beganNanos;
        endsNanos[slot] = nowNanos;
        totalNanos += durationsNanos[slot];
        listener.accept(durationsNanos[slot]);
    }

    /**
     * How long the fsync in progress has taken so far; 0 if there is none. A hung disk completes no fsync, so the
     * median would never show it.
     */
    public synchronized long pendingNanos(long nowNanos) {
        return isPending ? Math.max(0, nowNanos - beganNanos) : 0;
    }

    /**
     * The median duration of the latest fsyncs. It is 0 if the last minute had too few to tell, so that one or two slow
     * fsyncs of an idle node raise no warning.
     */
    public synchronized long medianNanos(long nowNanos) {
        long[] recent = IntStream.range(0, (int) Math.min(count, KEPT))
                .filter(slot -> nowNanos - endsNanos[slot] <= MAX_AGE_NANOS)
                .mapToLong(slot -> durationsNanos[slot])
                .sorted()
                .toArray();
        long medianNanos = recent.length < 3 ? 0 : recent[recent.length / 2];
        return recent.length >= MIN_SAMPLES || medianNanos >= VERY_SLOW_NANOS ? medianNanos : 0;
    }

    public synchronized long totalNanos() {
        return totalNanos;
    }
}
