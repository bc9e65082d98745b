package dev.gramme.coordinator;

import dev.gramme.core.LocalReplica;
import dev.gramme.ring.NodeId;

/** The state that all requests of one loop share. */
record CoordinatorContext(
        CoordinatorLimits limits,
        LocalReplica local,
        PeerLatency latency,
        HedgeBudget hedges,
        IncompleteReplicas incompleteReplicas,
        OperationTable operations,
        SharedVersions sharedVersions,
        Proposer proposer) {
    NodeId self() {
        return limits.self();
    }
}
