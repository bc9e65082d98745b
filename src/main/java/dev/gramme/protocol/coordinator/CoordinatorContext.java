package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.hedge.Backlog;
import dev.gramme.protocol.core.hedge.Hedging;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.replica.LocalReplica;

/**
 * The collaborators and the state that all requests of one data loop share. {@code Coordinator} creates it once, and
 * passes it to every {@link Operation}.
 *
 * @param limits the limits and timeouts, and this node's id
 * @param local this node's own replica
 * @param ownDisk tells when reads from that replica stall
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

    /** The writes of this loop's puts and proposals that are not yet durable on this node's disk. */
    public Backlog ownWrites() {
        return latency.backlog(self(), RequestKind.STORE);
    }

    /**
     * Whether a request that has timed out at one node gains nothing by turning to {@code candidate}, because that has
     * a {@link Backlog} of overdue requests too. When all nodes are overloaded, turning to the next would only add
     * load. Requests that are sent during this event don't change the result, so the records of a batch all get the
     * same one.
     *
     * @param sentNanos when the request was sent to the silent node
     */
    public boolean isJustAsSlow(NodeId candidate, RequestKind kind, long sentNanos, EventContext event) {
        long timeoutMillis =
                limits.replicaTimeoutMillis() + event.cluster().sites().extraMillis(candidate);
        // Overdue means beyond the timeout, and at least half as old as this request. So the longer this request has
        // waited, the longer a backlog it accepts: a candidate that is twice as fast is worth trying.
        long overdueNanos = Math.max(timeoutMillis * EventContext.NANOS_PER_MILLI, (event.nanos() - sentNanos) / 2);
        // This node sends itself no messages, so it would always look idle, and take over puts while its own disk is
        // just as stalled. Its unfinished writes stand in for every kind of request.
        Backlog backlog = candidate.equals(self()) ? ownWrites() : latency.backlog(candidate, kind);
        return backlog.reachesBackTo(event.nanos() - overdueNanos);
    }
}
