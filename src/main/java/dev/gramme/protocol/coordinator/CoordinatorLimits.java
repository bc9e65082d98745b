package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.NodeId;

/**
 * The limits and timeouts for the client requests that a node coordinates. They apply to each of its data loops
 * separately.
 *
 * @param maxRequests unanswered requests; the coordinator refuses the next one as overloaded
 * @param maxInFlightPerPeer unanswered messages to one peer; at this number the peer counts as unreachable
 * @param hedgeCapMillis a read asks one more replica after this time at the latest
 * @param replicaTimeoutMillis a put replaces a silent replica by a fallback after this time
 */
public record CoordinatorLimits(
        NodeId self, int maxRequests, int maxInFlightPerPeer, int hedgeCapMillis, int replicaTimeoutMillis) {
    /**
     * An answered request may linger, to wait for its remaining replicas. The loop has room for this many lingering
     * requests for each of {@code maxRequests}. With no bound, one slow replica would let them fill the heap. If they
     * counted as unanswered, it would get new requests refused although their quorums are fast.
     */
    static final int LINGERING_PER_REQUEST = 4;
}
