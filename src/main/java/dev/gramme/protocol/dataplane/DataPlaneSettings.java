package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.protocol.antientropy.ExchangeLimits;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.hints.HintLimits;
import dev.gramme.protocol.tombstone.PurgeLimits;

/**
 * The limits of a node's data planes.
 *
 * @param loops K, the number of data planes
 * @param maxRequestsPerLoop clients' requests in progress in one plane; further ones are refused as overloaded
 * @param maxInFlightPerPeer unanswered replica requests from one plane to one peer; beyond, the peer counts as
 *     unreachable
 * @param hedgeCapMillis the longest that a read waits for a slow replica before it asks one more
 * @param replicaTimeoutMillis how long a put waits for a replica before it asks a fallback
 * @param hintBatch hints in delivery to one owner at once
 * @param pullsAtOnce partitions that this node copies from their former owners at once when the ring changes, split
 *     over its loops; each loop copies at least one
 * @param pullPageBytes the approximate amount of data that such a copy asks for in one request
 * @param exchanges limits of anti-entropy
 * @param hints limits of the hints for owners that are down
 * @param purges limits of the tombstone purge
 * @param heapBytes the largest possible heap, from which memory budgets are derived
 * @param retryWindow how long keys remember their writes, so that a retry has no second effect. Only the simulator
 *     shrinks it, so that keys forget within a run
 * @param knobs only the simulator shrinks these too
 */
public record DataPlaneSettings(
        NodeId self,
        int loops,
        int maxRequestsPerLoop,
        int maxInFlightPerPeer,
        int hedgeCapMillis,
        int replicaTimeoutMillis,
        int hintBatch,
        int pullsAtOnce,
        int pullPageBytes,
        ExchangeLimits exchanges,
        HintLimits hints,
        PurgeLimits purges,
        long heapBytes,
        RetryWindow retryWindow,
        Knobs knobs) {
    public static final int DEFAULT_PULLS_AT_ONCE = 4;
    public static final int DEFAULT_PULL_PAGE_BYTES = 512 << 10;

    private static final int DEFAULT_MAX_REQUESTS_PER_LOOP = 4_096;
    private static final int DEFAULT_MAX_IN_FLIGHT_PER_PEER = 4_096;
    private static final int DEFAULT_HEDGE_CAP_MILLIS = 20;
    private static final int DEFAULT_REPLICA_TIMEOUT_MILLIS = 400;
    private static final int DEFAULT_HINT_BATCH = 32;

    /** @throws IllegalArgumentException if a limit of transfers makes no sense */
    public DataPlaneSettings {
        if (pullsAtOnce < 1 || pullPageBytes < 1) {
            throw new IllegalArgumentException(
                    "a node pulls 1 partition or more at once, in pages of 1 byte or more; not " + pullsAtOnce + ", "
                            + pullPageBytes);
        }
    }

    /** Returns the settings with the given limits, and the default of all others. */
    public static DataPlaneSettings of(
            NodeId self, int loops, ExchangeLimits exchanges, HintLimits hints, PurgeLimits purges, long heapBytes) {
        return new DataPlaneSettings(
                self,
                loops,
                DEFAULT_MAX_REQUESTS_PER_LOOP,
                DEFAULT_MAX_IN_FLIGHT_PER_PEER,
                DEFAULT_HEDGE_CAP_MILLIS,
                DEFAULT_REPLICA_TIMEOUT_MILLIS,
                DEFAULT_HINT_BATCH,
                DEFAULT_PULLS_AT_ONCE,
                DEFAULT_PULL_PAGE_BYTES,
                exchanges,
                hints,
                purges,
                heapBytes,
                RetryWindow.DEFAULT,
                Knobs.USUAL);
    }
}
