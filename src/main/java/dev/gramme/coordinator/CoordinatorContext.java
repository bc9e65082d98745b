package dev.gramme.coordinator;

import dev.gramme.core.LocalReplica;
import dev.gramme.ring.Key;
import dev.gramme.ring.NodeId;
import java.util.Map;

/**
 * The state that all requests of one loop share.
 *
 * @param rounds of the strong keys for which this node proposes now; used only for lookups
 */
record CoordinatorContext(
        CoordinatorLimits limits,
        LocalReplica local,
        PeerLatency latency,
        HedgeBudget hedges,
        IncompleteReplicas incompleteReplicas,
        OperationTable operations,
        SharedVersions sharedVersions,
        Map<Key, Round> rounds) {
    NodeId self() {
        return limits.self();
    }
}
