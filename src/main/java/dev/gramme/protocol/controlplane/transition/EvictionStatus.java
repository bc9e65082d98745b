package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.ring.NodeId;

/**
 * An eviction as one node sees it, for operators.
 *
 * @param waitingFor why it does not reach its next stage, and what an operator can do; empty if nothing is in the way
 */
public record EvictionStatus(NodeId member, Stage stage, String waitingFor) {
    public enum Stage {
        /** The member has been down for the whole period, but is still in the ring. */
        DUE,
        /** The other members are restoring its replicas. */
        COPYING,
        /** The member is evicted, and still down. */
        AWAY,
        /** It is running, and hands off its data. */
        RETURNED,
        /** The ring change that takes it back is in progress. */
        REJOINING
    }
}
