package dev.gramme.client.routing;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides when a request is <em>hedged</em>: sent to a second node because the first takes unusually long (Dean and
 * Barroso 2013, "The Tail at Scale"). The usual time depends on the request's <em>kind</em>: its operation, bucket and
 * rough size. If all nodes are slow, the delay rises with them, and a budget limits the extra work until it has.
 * Thread-safe.
 */
public final class Hedging {
    /** Well above the differences between synchronised clocks, on which the dates of writes rely. */
    static final long MIN_DELAY_NANOS = 10_000_000;

    private static final int MAX_KINDS = 1_024;

    /** Allows one extra request for ten ordinary ones, and a burst of a hundred. */
    public static final class Budget {
        private static final int PRICE = 10;
        private static final int FULL = 100 * PRICE;

        private final AtomicInteger tokens = new AtomicInteger(FULL);

        private void earn() {
            tokens.updateAndGet(held -> Math.min(FULL, held + 1));
        }

        public boolean isEmpty() {
            return tokens.get() < PRICE;
        }

        public boolean trySpend() {
            return tokens.getAndUpdate(held -> held < PRICE ? held : held - PRICE) >= PRICE;
        }
    }

    /** The latest response times of one kind. */
    private static final class Latencies {
        private static final int UPDATE_EVERY = 16;

        private final long[] nanos = new long[4 * UPDATE_EVERY];
        private long count;
        private volatile long delayNanos;

        synchronized void add(long tookNanos) {
            nanos[(int) (count++ % nanos.length)] = tookNanos;
            if (count % UPDATE_EVERY == 0) {
                long[] sorted = Arrays.copyOf(nanos, (int) Math.min(count, nanos.length));
                Arrays.sort(sorted);
                // The median keeps one slow node of three from passing for usual.
                long unusual = Math.min(2 * sorted[sorted.length * 9 / 10], 8 * sorted[sorted.length / 2]);
                delayNanos = Math.max(MIN_DELAY_NANOS, unusual);
            }
        }
    }

    public final boolean isEnabled;
    public final Budget hedges = new Budget();
    /** Pays for writes that start over, because a node has refused their dates. */
    public final Budget restarts = new Budget();

    private final Map<String, Latencies> byKind = new ConcurrentHashMap<>();

    public Hedging(boolean isEnabled) {
        this.isEnabled = isEnabled;
    }

    /** Counts a request that is neither a hedge nor a retry. */
    public void began() {
        hedges.earn();
        restarts.earn();
    }

    public void measured(String kind, long tookNanos) {
        if (byKind.size() >= MAX_KINDS) {
            byKind.clear();
        }
        byKind.computeIfAbsent(kind, first -> new Latencies()).add(tookNanos);
    }

    /** Returns 0 until some requests of this kind have been measured. */
    public long delayNanos(String kind) {
        Latencies known = byKind.get(kind);
        return known == null ? 0 : known.delayNanos;
    }
}
