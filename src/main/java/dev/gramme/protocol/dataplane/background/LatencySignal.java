package dev.gramme.protocol.dataplane.background;

/**
 * The measurements by which a node notices that background work slows its clients down. The
 * {@link BackgroundController} lowers the rate of that work when too many samples are <em>slow</em>: above a limit of
 * twice the usual 99th percentile, kept within the bounds given here.
 *
 * <p>Samples come from the data loops.
 */
public enum LatencySignal {
    /** Nanoseconds from the moment when a loop takes a client's read from its queue until it answers. */
    GETS(
            /* isFromClients= */ true,
            /* minLimit= */ 10_000_000,
            /* maxLimit= */ 500_000_000,
            /* initialLimit= */ 25_000_000),
    /**
     * Nanoseconds from the moment when a loop takes a client's write from its queue until it answers. Writes are
     * measured separately because they wait for disks, so their usual latency would hide slow reads.
     */
    PUTS(
            /* isFromClients= */ true,
            /* minLimit= */ 10_000_000,
            /* maxLimit= */ 500_000_000,
            /* initialLimit= */ 50_000_000),
    /**
     * Nanoseconds from the moment when a loop takes another node's replica write from its queue until it answers, when
     * the write is durable.
     */
    REPLICA_WRITES(
            /* isFromClients= */ true,
            /* minLimit= */ 10_000_000,
            /* maxLimit= */ 500_000_000,
            /* initialLimit= */ 50_000_000),
    /** Nanoseconds by which a loop's tick is late; only for operators to see. */
    LATE_TICKS(
            /* isFromClients= */ false,
            /* minLimit= */ 20_000_000,
            /* maxLimit= */ 500_000_000,
            /* initialLimit= */ 20_000_000),
    /** Events that wait for a loop at its tick; only for operators to see. */
    QUEUED_EVENTS(/* isFromClients= */ false, /* minLimit= */ 64, /* maxLimit= */ 4_096, /* initialLimit= */ 64);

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
