package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.LoopPartitions;

/**
 * Limits for the anti-entropy exchanges of a node, or of one of its data loops.
 *
 * @param atOnce exchanges that are begun here and run at the same time
 * @param intervalMillis the time in which every pair of owners of a partition compares once
 */
public record ExchangeLimits(int atOnce, long intervalMillis) {
    public static final ExchangeLimits DEFAULT = new ExchangeLimits(4, 3_600_000);

    /** @throws IllegalArgumentException if a limit is out of range */
    public ExchangeLimits {
        if (atOnce < 1 || intervalMillis < 1) {
            throw new IllegalArgumentException(
                    "exchanges need room for at least 1 at a time, and an interval of at least 1 millisecond; not "
                            + atOnce + ", " + intervalMillis);
        }
    }

    public ExchangeLimits withInterval(long millis) {
        return new ExchangeLimits(atOnce, millis);
    }

    /**
     * Returns one data loop's share of the node's limits. Each loop runs its own exchanges, so {@code atOnce} is
     * divided among them, but none gets less than 1. The interval applies to each pair of owners, and stays the same.
     */
    public ExchangeLimits ofLoop(LoopPartitions loopPartitions) {

        return new ExchangeLimits(loopPartitions.shareOf(atOnce), intervalMillis);
    }
}
