package dev.gramme.protocol.replica;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.core.replica.ReadResult;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.StateDelta;
import org.jspecify.annotations.Nullable;

/**
 * The replica's side of gets and puts: answers the {@link Message.ReplicaGet} and {@link Message.ReplicaPut} of other
 * nodes from the local {@link Replica}. A write is acknowledged when it is durable. It is refused if the disk is full,
 * if this node is not the owner that the sender takes it for, or if the write is older than a tombstone purge.
 *
 * <p>A request with a strict quorum names the version of the ring whose owners it counts. In all others, {@code ring()}
 * is 0 and is not checked.
 */
public final class PeerRequestHandler {
    /** A smaller state is sent whole, because its digest saves little, and costs a round trip if replicas differ. */
    private static final Knob MIN_DIGESTED_BYTES = new Knob("smallest digested state", 256, 0);

    private final NodeId self;
    private final Replica replica;

    public PeerRequestHandler(NodeId self, Replica replica) {
        this.self = self;
        this.replica = replica;
    }

    /** A coordinator that waits until its write is durable here. */
    private record WaitingCoordinator(NodeId node, long id) implements WriteWaiter {
        @Override
        public void persisted(WriteId writeId, EventContext event) {
            event.out().send(node, new Message.ReplicaPutReply(id, ReplicaStatus.OK));
        }

        @Override
        public boolean mayWaitForDisk() {
            return false;
        }
    }

    public void answerGet(NodeId from, Message.ReplicaGet message, EventContext event) {
        ClusterState clusterState = event.cluster();
        Effects out = event.out();
        int partition = clusterState.partitionOf(message.key());
        // The usual answer is that this replica has the same state as the coordinator, which needs only its digest.
        boolean isKnown = message.knownDigest() != 0
                && message.knownDigest() != Message.ReplicaGet.DIGEST_SUFFICES
                && replica.holdsExactly(partition, message.key(), message.knownDigest(), clusterState);
        ReadResult readResult = isKnown
                ? new ReadResult(
                        VersionSet.EMPTY,
                        /* hinted= */ false,
                        ReplicaStatus.OK,
                        clusterState.purgeFences().fence(partition))
                : replica.read(partition, message.key(), clusterState);
        if (readResult == null) {
            out.send(from, refusal(message.id(), ReplicaStatus.STORAGE_BROKEN));
            return;
        }
        // A strict read names a ring for which this node may not answer, so its answer must not count for the quorum.
        // Refuse it, unless this replica is incomplete: that answer does not count anyway, and its data is still
        // useful.
        if (message.ring() != 0
                && !readResult.incomplete()
                && !clusterState.view().topology().mayAnswerFor(self, partition, message.ring())) {
            out.count(MetricEvent.REQUEST_NOT_OWNER);
            out.send(from, refusal(message.id(), ReplicaStatus.NOT_OWNER));
            return;
        }
        if (readResult.incomplete()) {
            out.count(MetricEvent.READ_OF_INCOMPLETE);
        }
        // A known digest of 0 means that the coordinator has no state to compare.
        long digest = isKnown || message.knownDigest() == 0
                ? message.knownDigest()
                : replica.digestOf(partition, readResult.state());
        out.send(from, reply(message, readResult, digest, partition, clusterState));
    }

    /** Leaves the state out if the coordinator has an equal one, or gets it from another replica. */
    private Message.KeyReply reply(
            Message.ReplicaGet get, ReadResult read, long digest, int partition, ClusterState cluster) {
        ReplicaStatus status = cluster.statusFor(get.ring(), read.status());
        PurgeFence purgedFence = cluster.purgeFences().purgedFence(partition);
        boolean digestSuffices = get.knownDigest() == Message.ReplicaGet.DIGEST_SUFFICES;
        // A ReplicaDigest has no fields for a status or for hints, so such answers need the full reply.
        if (digestSuffices
                && status == ReplicaStatus.OK
                && !read.hinted()
                && StateCodec.sizeHint(read.state()) >= cluster.knobs().of(MIN_DIGESTED_BYTES)) {
            return new Message.ReplicaDigest(get.id(), digest, read.fence(), purgedFence);
        }
        boolean same = !digestSuffices && digest != 0 && digest == get.knownDigest();
        VersionSet state = same ? VersionSet.EMPTY : read.state();
        return new Message.ReplicaGetReply(get.id(), status, same, read.hinted(), state, read.fence(), purgedFence);
    }

    private static Message.ReplicaGetReply refusal(long id, ReplicaStatus status) {
        return new Message.ReplicaGetReply(id, status, /* unchanged= */ false, /* hinted= */ false, VersionSet.EMPTY);
    }

    /** Returns whether the state was merged, and not refused. */
    public boolean answerPut(NodeId from, Message.ReplicaPut message, EventContext event) {
        Effects out = event.out();
        out.count(MetricEvent.REPLICA_WRITE);
        try {
            replica.batchCheck().beforeWrite(message.key(), message.hintFor() != null, event.cluster());
            VersionSet state = stateOf(message, event.cluster());
            if (state == null) {
                out.send(from, new Message.ReplicaPutReply(message.id(), ReplicaStatus.LACKS_BASE));
            } else if (replica.hasRoomFor(message.key(), state, event.cluster())) {
                return storeOrRefuse(from, message, state, event);
            } else {
                out.send(from, new Message.ReplicaPutReply(message.id(), ReplicaStatus.STORAGE_FULL));
            }
        } catch (StoreBrokenException e) {
            out.send(from, new Message.ReplicaPutReply(message.id(), ReplicaStatus.STORAGE_BROKEN));
        }
        return false;
    }

    /** Returns the sender's state; null if it has sent a delta whose base this node lacks. */
    private @Nullable VersionSet stateOf(Message.ReplicaPut message, ClusterState cluster) {
        if (!(message.delta() instanceof StateDelta delta)) {
            return message.state();
        }
        int partition = cluster.partitionOf(message.key());
        // The base of a delta is an owner's state, which a fallback does not have.
        return cluster.owns(self, partition)
                ? StateDeltas.apply(delta, replica.stateView().owned(partition, message.key()))
                : null;
    }

    private boolean storeOrRefuse(NodeId from, Message.ReplicaPut message, VersionSet state, EventContext event) {
        ClusterState clusterState = event.cluster();
        Effects out = event.out();
        int partition = clusterState.partitionOf(message.key());
        NodeId hintFor = message.hintFor();
        // The coordinator counts acknowledgements by a ring that has since been replaced. It could report a write as
        // stored that readers with the current ring would miss, so refuse.
        boolean isOfOlderRing = message.ring() != 0
                && message.ring() < clusterState.view().topology().settled().version();
        boolean isAskedAsOwner = hintFor == null || hintFor.equals(self);
        if (isOfOlderRing || (isAskedAsOwner && !clusterState.owns(self, partition))) {
            out.count(MetricEvent.REQUEST_NOT_OWNER);
            out.send(from, new Message.ReplicaPutReply(message.id(), ReplicaStatus.NOT_OWNER));
            return false;
        }
        clusterState.purgeFences().observe(partition, message.fence(), /* purgedFence= */ PurgeFence.NONE);
        if (isOutdated(partition, hintFor, message.fence(), clusterState.purgeFences())) {
            out.count(MetricEvent.OUTDATED_REFUSED);
            PurgeFences purgeFences = clusterState.purgeFences();
            out.send(
                    from,
                    new Message.Outdated(
                            message.id(), partition, purgeFences.fence(partition), purgeFences.purgedFence(partition)));
            return false;
        }
        if (!isAskedAsOwner) {
            replica.hints().recordFence(partition, message.key(), message.fence());
        }
        WriteId writeId = replica.holdsReplaced(partition, message, event)
                ? replica.replace(partition, message.key(), state, event)
                : replica.merge(partition, message.key(), state, message.delta(), hintFor, event);
        // Without a write, the state is durable already.
        if (writeId == null) {
            out.send(from, new Message.ReplicaPutReply(message.id(), ReplicaStatus.OK));
        } else {
            out.await(writeId, new WaitingCoordinator(from, message.id()));
        }
        return true;
    }

    /**
     * Whether a write is too old to accept. An owner refuses what is older than its last purge. A fallback also refuses
     * what is older than the fence that it has promised, because it has told the owners that it keeps no such hint.
     */
    private boolean isOutdated(int partition, @Nullable NodeId hintFor, PurgeFence fence, PurgeFences purgeFences) {
        boolean own = hintFor == null || hintFor.equals(self);
        return fence.isOlderThan(
                own
                        ? purgeFences.minimumMergeFence(partition)
                        : PurgeFence.max(purgeFences.purgedFence(partition), purgeFences.minimumHintFence(partition)));
    }
}
