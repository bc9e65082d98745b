package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.LocalReplica;
import dev.gramme.protocol.core.hedge.Hedging;

/**
 * The collaborators and the state that all requests of one data loop share. {@code Coordinator} creates it once, and
 * passes it to every {@link Operation}.
 *
 * @param local this node's own replica
 * @param latency how fast the peers answer, and how many messages to them are in flight
 * @param hedging decides when requests ask a further node
 * @param incompleteReplicas the replicas that gets should ask last
 * @param restartedOwners the owners that puts should ask last
 * @param missedBases the replicas to which the next put of a document sends no delta
 * @param operations the requests in progress
 * @param sharedVersions combines concurrent changes of one document
 * @param bundleSizes bounds the memory of a batch of puts
 * @param proposer carries out the requests for strong buckets
 */
public record CoordinatorContext(
        CoordinatorLimits limits,
        LocalReplica local,
        OwnDisk ownDisk,
        PeerLatency latency,
        Hedging hedging,
        IncompleteReplicas incompleteReplicas,
        RestartedOwners restartedOwners,
        MissedBases missedBases,
        OperationTable operations,
        SharedVersions sharedVersions,
        BundleSizes bundleSizes,
        Proposer proposer) {
    public NodeId self() {
        return limits.self();
    }
}
