package dev.gramme.protocol.dataplane;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.VoteRequest;
import org.jspecify.annotations.Nullable;

/**
 * Refuses to help a coordinator that takes a strong bucket for a plain one. A member that was paused or cut off when
 * the bucket became strong can send requests before gossip has told it. Without other nodes it reaches no quorum above
 * one, so its client gets an error in place of a stale value or an unchecked condition.
 *
 * <p>Hints and repairs pass, because they may bring writes that were acknowledged already.
 */
final class StaleCatalogueGuard {

    private static final PutOutcome REFUSAL =
            new PutOutcome.Failed(Failure.UNAVAILABLE, "the bucket has just become strong: try again");

    private StaleCatalogueGuard() {}

    /** Returns whether to handle the request. If not, the sender gets a refusal. */
    static boolean admits(NodeId from, Message.KeyRequest request, EventContext event) {
        ClusterState cluster = event.cluster();
        // Older versions number their requests differently, and never miss this change.
        if (cluster.hasStrongBuckets()
                && cluster.policy(request.key()) == ConflictPolicy.STRONG
                && cluster.view().understands(from, Formats.STRAY_WRITES)
                && RequestIds.originOf(request.id()) == RequestOrigin.COORDINATOR
                && refusalIfPlain(request) instanceof Message.KeyReply refusal) {
            event.out().send(from, refusal);
            return false;
        }
        return true;
    }

    private static Message.@Nullable KeyReply refusalIfPlain(Message.KeyRequest request) {
        return switch (request) {
            case Message.CoordinatePut put ->
                put.command().mode() instanceof Preconditions
                        ? null
                        : new Message.CoordinatePutReply(put.id(), REFUSAL);
            case Message.ReplicaPut put -> new Message.ReplicaPutReply(put.id(), ReplicaStatus.OVERLOADED);
            case Message.ReplicaGet get ->
                new Message.ReplicaGetReply(get.id(), ReplicaStatus.OVERLOADED, false, false, VersionSet.EMPTY);
            case VoteRequest vote -> null;
            case Message.Requests several -> throw new IllegalArgumentException("not a single request: " + several);
        };
    }
}
