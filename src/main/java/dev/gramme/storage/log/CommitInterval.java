package dev.gramme.storage.log;

/**
 * Sets the minimum time between two fsyncs of the commit log, which grows with the number of concurrent writers. The
 * writes that gather meanwhile share one fsync, as a <em>group</em>. A fast disk would otherwise fsync for every few
 * changes, which costs CPU time and a whole disk block each. The size of the largest recent groups estimates the number
 * of writers. The estimate grows gradually, so a short burst, such as hints for a restarted node, hardly delays the
 * writes after it.
 */
final class CommitInterval {
    private static final long NANOS_PER_WRITER = 125_000;
    private static final int MAX_WRITERS = 32;
    private static final double MAX_GROWTH_PER_GROUP = 1.4;

    /** The time constant with which a large group is forgotten. */
    private static final double DECAY_NANOS = 100e6;

    private double writers;
    private long lastNanos;

    /** Returns the minimum time from the start of a group of this many writes to the start of the next. */
    long nanosAfter(int entries, long nowNanos) {
        double remembered = writers * Math.exp(Math.min(0, lastNanos - nowNanos) / DECAY_NANOS);
        // A small group does not lower the estimate, which only decays with time. A large one raises it by 40% at most.
        writers = Math.clamp(entries, remembered, Math.clamp(remembered * MAX_GROWTH_PER_GROUP, 1, MAX_WRITERS));
        lastNanos = nowNanos;
        // A single writer never waits, because nobody could share its fsync.
        return (long) ((writers - 1) * NANOS_PER_WRITER);
    }
}
