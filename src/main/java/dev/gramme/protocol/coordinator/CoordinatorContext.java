package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.LocalReplica;

/** The state that all requests of one loop share. */
public record CoordinatorContext(
        CoordinatorLimits limits,
        LocalReplica local,
        PeerLatency latency,
        HedgeBudget hedges,
        IncompleteReplicas incompleteReplicas,
        OperationTable operations,
        SharedVersions sharedVersions,
        BundleSizes bundleSizes,
        Proposer proposer) {
    public NodeId self() {
        return limits.self();
    }
}
