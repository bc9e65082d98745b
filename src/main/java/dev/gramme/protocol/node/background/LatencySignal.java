package dev.gramme.protocol.node.background;

/** A measurement of a node's loops for the controller of background work. */
public enum LatencySignal {
    /** Nanoseconds from the moment when a loop takes a client's read from its queue until it answers. */
    GETS(true, 10_000_000, 500_000_000, 25_000_000),
    /**
     * Nanoseconds from the moment when a loop takes a client's write from its queue until it answers. Apart from reads,
     * because writes wait for disks: what is usual for them would hide slow reads.
     */
    PUTS(true, 10_000_000, 500_000_000, 50_000_000),
    /**
     * Nanoseconds from the moment when a loop takes another node's replica write from its queue until it answers, when
     * the write is durable.
     */
    REPLICA_WRITES(true, 10_000_000, 500_000_000, 50_000_000),
    /** Nanoseconds by which a loop's tick is late; only for operators to see. */
    LATE_TICKS(false, 20_000_000, 500_000_000, 20_000_000),
    /** Events that wait for a loop at its tick; only for operators to see. */
    QUEUED_EVENTS(false, 64, 4_096, 64);

    /** Whether clients wait for what is measured. Only these signals change the rate. */
    final boolean isFromClients;
    /** Samples up to this limit are never slow. */
    final long minLimit;
    /** Samples above this limit are always slow. */
    final long maxLimit;
    /**
     * The limit until the node knows what is usual, as on a joining node, which receives its partitions while clients
     * already send requests to it. The paper gives 50 ms as an example of a threshold (6.5).
     */
    final long initialLimit;

    LatencySignal(boolean isFromClients, long minLimit, long maxLimit, long initialLimit) {
        this.isFromClients = isFromClients;
        this.minLimit = minLimit;
        this.maxLimit = maxLimit;
        this.initialLimit = initialLimit;
    }
}
