package dev.gramme.sim.engine;

import java.util.PriorityQueue;

/**
 * The queue of simulated events. It runs them in the order of their time; events of the same time run in the order in
 * which they were added.
 */
public final class Timeline {
    public static final long MICRO = 1_000;
    public static final long MILLI = 1_000_000;
    public static final long SECOND = 1_000_000_000;

    private record Entry(long atNanos, long sequence, Runnable action) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            return atNanos != other.atNanos
                    ? Long.compare(atNanos, other.atNanos)
                    : Long.compare(sequence, other.sequence);
        }
    }

    private final PriorityQueue<Entry> entries = new PriorityQueue<>();
    private long nowNanos;
    private long sequence;

    /** Returns the simulated time since the start of the simulation. */
    public long nowNanos() {
        return nowNanos;
    }

    public void after(long delayNanos, Runnable action) {
        entries.add(new Entry(nowNanos + Math.max(0, delayNanos), sequence++, action));
    }

    public void at(long atNanos, Runnable action) {
        after(atNanos - nowNanos, action);
    }

    /** Lets time pass in which nothing runs. The events that fall due meanwhile run late, in their order. */
    public void skip(long nanos) {
        nowNanos += nanos;
    }

    /** Runs all events up to this time, then sets the clock to it. */
    public void runUntil(long untilNanos) {
        while (!entries.isEmpty() && entries.peek().atNanos() <= untilNanos) {
            Entry next = entries.poll();
            nowNanos = Math.max(nowNanos, next.atNanos());
            next.action().run();
        }
        nowNanos = Math.max(nowNanos, untilNanos);
    }
}
