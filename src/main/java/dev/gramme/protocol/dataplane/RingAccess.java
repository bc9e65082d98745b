package dev.gramme.protocol.dataplane;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;

/**
 * Decides which requests this node accepts: clients' requests only while it is in the ring, and requests about keys
 * only from nodes in the ring. A node that was removed may have been cut off for long and still use an old ring, so its
 * requests are refused.
 *
 * <p>During a ring change, the members of both rings count as in the ring ({@code view.serves}), except for those that
 * were removed by force. Each {@code admits} that takes {@code out} also adds the refusal to it.
 */
final class RingAccess {
    private final NodeId self;

    RingAccess(NodeId self) {
        this.self = self;
    }

    /** Returns whether to handle the event. Clients' requests get a refusal instead while this node takes none. */
    boolean admits(DataEvent event, ClusterView view, PlaneEffects out) {
        if (!(event instanceof DataEvent.ClientRequest request) || view.takesRequests(self)) {
            return true;
        }
        String reason = refusalReason(view);
        switch (request) {
            case DataEvent.Put put -> out.putDone(put.request(), new PutOutcome.Failed(Failure.UNAVAILABLE, reason));
            case DataEvent.Renew renew ->
                out.putDone(renew.request(), new PutOutcome.Failed(Failure.UNAVAILABLE, reason));
            case DataEvent.Get get -> out.getDone(get.request(), new GetOutcome.Failed(Failure.UNAVAILABLE, reason));
            case DataEvent.ListPage list ->
                out.listDone(list.request(), new ListOutcome.Failed(Failure.UNAVAILABLE, reason));
            case DataEvent.Restore restore ->
                out.add(new DataEffect.Answer(restore.request(), new RestoreOutcome(Failure.UNAVAILABLE, reason)));
        }
        return false;
    }

    /** Why this node takes no requests. */
    private String refusalReason(ClusterView view) {
        if (view.topology().settled().version() == 0 && view.topology().target() == null) {
            return "this node is not in the ring yet: it has not heard of one";
        }
        // A joining node waits until all members know of it, because until then they ignore its messages.
        if (view.serves(self)) {
            return "this node is not in the ring yet: the change that adds it has only just begun";
        }
        return "this node is not in the ring (not yet, or not any more): ask one of "
                + view.topology().requiredMembers();
    }

    /**
     * Whether the request delivers a hint that a former member kept for this node, and may be merged now. It may not
     * while this node is giving the partition away (new owners, its <em>successors</em>, copy it from this node): ring
     * transitions do not wait for former members, so the new owner could miss the hint. The hint then waits until the
     * transition is done.
     */
    private boolean isHintFromFormerMember(Message.KeyRequest request, ClusterView view) {
        return request instanceof Message.ReplicaPut put
                && self.equals(put.hintFor())
                && view.topology()
                        .successors(view.ring().partitionOf(put.key()), self)
                        .isEmpty();
    }

    /** Whether this node and {@code from} are both in the ring. */
    boolean admits(NodeId from, ClusterView view) {
        return view.serves(self) && view.serves(from);
    }

    /** Returns whether to handle the request. If not, the sender gets a refusal. */
    boolean admits(NodeId from, Message.KeyRequest request, ClusterView view, PlaneEffects out) {
        if (admits(from, view) || (view.serves(self) && isHintFromFormerMember(request, view))) {
            return true;
        }
        String reason = view.serves(self) ? from + " is not in the ring of " + self : refusalReason(view);
        out.send(from, refusal(request, new PutOutcome.Failed(Failure.UNAVAILABLE, reason)));
        return false;
    }

    /** Returns the reply of a node that takes no part, with {@code outcome} if the request is a forwarded command. */
    static Message.KeyReply refusal(Message.KeyRequest request, PutOutcome outcome) {
        return switch (request) {
            case Message.CoordinatePut put -> new Message.CoordinatePutReply(put.id(), outcome);
            case Message.ReplicaPut put -> new Message.ReplicaPutReply(put.id(), ReplicaStatus.NOT_OWNER);
            case Message.Requests several -> throw new IllegalArgumentException("not a single request: " + several);
            case VoteRequest vote -> Vote.abstention(vote.id(), ReplicaStatus.NOT_OWNER);
            case Message.ReplicaGet get ->
                new Message.ReplicaGetReply(
                        get.id(),
                        ReplicaStatus.NOT_OWNER,
                        /* unchanged= */ false,
                        /* hinted= */ false,
                        VersionSet.EMPTY);
        };
    }
}
