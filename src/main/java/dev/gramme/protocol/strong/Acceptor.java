package dev.gramme.protocol.strong;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Invariants;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.StateDelta;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.protocol.replica.DiskReserve;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.protocol.replica.PendingStateView;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.protocol.replica.UnorderedWrites;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Casts this node's votes on the strong keys that it owns. It is the acceptor of CASPaxos (Rystsov 2018), whose rules
 * are those of "Paxos Made Simple" (Lamport 2001). A proposer, which is this or another owner, sends these requests:
 *
 * <ul>
 *   <li>A Prepare asks for the key's state, and for the promise to refuse all lower ballots.
 *   <li>An Accept asks to store a new state, which is granted unless a higher ballot was promised. An AcceptDelta does
 *       the same, but carries only the difference from an earlier state, its <em>base</em>.
 *   <li>A Look, which is no part of Paxos, only reads the state or compares it with a digest.
 * </ul>
 *
 * <p>The acceptor keeps nothing in memory: the promised and the accepted ballot are part of the key's stored state
 * ({@link Register}). It abstains if its vote can't be trusted, as when its partition is incomplete.
 */
public final class Acceptor {
    /**
     * A vote that holds for this node at once, and counts when it is durable.
     *
     * @param writeId of the write to wait for; null if the vote is durable already
     * @param delta from this node's previous state to the one that it writes; null if there is none
     */
    public record CastVote(
            Vote vote, @Nullable WriteId writeId, @Nullable StateDelta delta) {}

    /** A node that waits for a vote, which must be durable first. */
    private record WaitingForVote(NodeId node, Vote vote) implements WriteWaiter {
        @Override
        public void persisted(WriteId writeId, EventContext event) {
            event.out().send(node, vote);
        }

        @Override
        public boolean mayWaitForDisk() {
            return false;
        }
    }

    private final NodeId self;
    private final PendingStateView stateView;
    private final IncompletePartitions incompletePartitions;
    private final DotSource dots;

    public Acceptor(
            NodeId self, PendingStateView stateView, IncompletePartitions incompletePartitions, DotSource dots) {
        this.self = self;
        this.stateView = stateView;
        this.incompletePartitions = incompletePartitions;
        this.dots = dots;
    }

    /**
     * Returns why this node can't propose in the partition now; {@link ReplicaStatus#OK} if it can. {@code INCOMPLETE}
     * means that its replica is incomplete, because it is still being rebuilt or received.
     */
    public ReplicaStatus status(int partition) {
        if (incompletePartitions.isIncomplete(partition)) {
            return ReplicaStatus.INCOMPLETE;
        }
        return stateView.takesDeletes() ? ReplicaStatus.OK : ReplicaStatus.STORAGE_FULL;
    }

    /**
     * This node's identity in ballots and dots. It changes whenever this node may have forgotten one of its ballots, so
     * that it never uses one twice.
     */
    public long actor() {
        return dots.actor();
    }

    boolean canRead(int partition, Key key) {
        try {
            stateView.owned(partition, key);
            return true;
        } catch (StoreBrokenException reportedByTheStore) {
            return false;
        }
    }

    /** Whether the partition has lost data permanently, and so may lack writes that were decided. */
    boolean isLost(int partition) {
        return incompletePartitions.isLost(partition);
    }

    /** Returns the dot for a new version. */
    public Dot mint() {
        return dots.mint();
    }

    /** Whether this node has proposed its own state of a key, and knows of no rival since. */
    boolean leads(VersionSet own) {
        Register register = Register.of(own);
        return register.isAtRest() && register.accepted().actor() == actor();
    }

    /** Votes on the request of another node, and sends the vote once it is durable. */
    public void answer(NodeId from, VoteRequest request, EventContext event) {
        CastVote cast = vote(from, request, event);
        WriteId writeId = cast.writeId();
        if (writeId == null) {
            event.out().send(from, cast.vote());
        } else {
            // Lamport 2001, 2.5: an acceptor stores its answer before it sends it.
            event.out().await(writeId, new WaitingForVote(from, cast.vote()));
        }
    }

    /**
     * Votes on a request of {@code from}, which may be this node. It starts the write of the new state, but sends
     * nothing: the caller must wait for {@link CastVote#writeId} before it sends or counts the vote.
     */
    public CastVote vote(NodeId from, VoteRequest request, EventContext event) {
        ClusterState cluster = event.cluster();
        int partition = cluster.partitionOf(request.key());
        if (!mayVote(from, request, partition, cluster)) {
            return abstain(request, ReplicaStatus.NOT_OWNER);
        }
        // This node has yet to learn from the other members whether its disk was rolled back. If it was, it has
        // forgotten votes.
        if (!cluster.view().isDiskChecked()) {
            return abstain(request, ReplicaStatus.INCOMPLETE);
        }
        VersionSet held;
        try {
            held = stateView.owned(partition, request.key());
        } catch (StoreBrokenException e) {
            return abstain(request, ReplicaStatus.STORAGE_BROKEN);
        }
        // Check this after the read: if the read has hit lost data, the partition is marked as incomplete by now.
        ReplicaStatus status =
                incompletePartitions.isIncomplete(partition) ? ReplicaStatus.INCOMPLETE : ReplicaStatus.OK;
        // An incomplete owner may have forgotten votes, so it abstains. Only a node that is gaining the partition in a
        // ring change votes all the same, and the proposer decides whether that counts (Majority.counts).
        if (status != ReplicaStatus.OK && cluster.view().topology().settled().owns(self, partition)) {
            return abstain(request, status);
        }
        Ballot lowest = Register.of(held).promised().max(floor(partition, request.key(), cluster));
        Ballot ballot = ballotOf(request);
        // Lamport 2001, 2.2, P1a: an acceptor takes part in a ballot only if it has promised no higher one.
        if (!(request instanceof VoteRequest.Look) && lowest.isAbove(ballot)) {
            return new CastVote(Vote.outbid(request.id(), lowest), /* writeId= */ null, /* delta= */ null);
        }
        VersionSet after = stateAfter(request, held);
        if (after == null) {
            return new CastVote(Vote.withoutBase(request.id(), ballot), /* writeId= */ null, /* delta= */ null);
        }
        return lacksHistory(request, after, cluster)
                ? abstain(request, ReplicaStatus.NOT_OWNER)
                : grant(request, status, partition, held, after, event);
    }

    /** Returns the state that this node holds if it grants the request; null if it lacks the base of the delta. */
    private static @Nullable VersionSet stateAfter(VoteRequest request, VersionSet held) {
        return switch (request) {
            case VoteRequest.Look look -> held;
            // Phase 1b: promise the ballot, and keep the accepted state, which the vote reports.
            case VoteRequest.Prepare prepare -> Register.promising(held, prepare.ballot());
            // Phase 2b: accept the proposal. In CASPaxos it replaces the whole state.
            case VoteRequest.Accept accept -> accept.state();
            case VoteRequest.AcceptDelta accept -> {
                VersionSet state = StateDeltas.apply(accept.delta(), held);
                // The promise was checked against the ballot that the delta names, so the state must have that one.
                yield state != null && Register.of(state).accepted().equals(ballotOf(accept)) ? state : null;
            }
        };
    }

    /** Whether both nodes are owners, the proposer knows this node's newest ring, and the {@link #floor} is known. */
    private boolean mayVote(NodeId from, VoteRequest request, int partition, ClusterState cluster) {
        return cluster.owns(self, partition)
                && cluster.owns(from, partition)
                && request.ring() >= cluster.view().topology().latest().version()
                // HIGHEST means that this node is joining, and has yet to learn the time of the last purge.
                && !cluster.purgeFences().minimumMergeFence(partition).equals(PurgeFence.HIGHEST);
    }

    /**
     * Whether the proposer has yet to hear of the bucket's history, which must have every change. The proposer records
     * changes for it in the state, along with the stream's id, and later streams have higher ids. Accepting a state
     * with a lower id would leave a gap in the stream. For a Prepare, see {@link HistoryLeases}.
     */
    private static boolean lacksHistory(VoteRequest request, VersionSet after, ClusterState cluster) {
        if (request instanceof VoteRequest.Look || !cluster.buckets().hasAny(Catalogue.Kind.STREAMED)) {
            return false;
        }
        long history = UnsentChanges.historyOf(cluster.bucket(request.key().bucket()));
        return request instanceof VoteRequest.Prepare prepare
                ? prepare.streamTime() < history
                : UnsentChanges.streamOf(after) < history;
    }

    /**
     * Returns the lowest ballot that this node takes part in. A purge of tombstones drops their keys' promises too, so
     * all ballots from before the last purge are refused. The fence of a purge includes its time. The same goes for the
     * drop of the key's bucket.
     */
    private static Ballot floor(int partition, Key key, ClusterState cluster) {
        long purgedMillis = cluster.purgeFences().minimumMergeFence(partition).millis();
        long droppedMillis = cluster.bucket(key.bucket()).drop() instanceof BucketDrop drop ? drop.beganMillis() : 0;
        return new Ballot(HybridLogicalClock.firstOf(Math.max(purgedMillis, droppedMillis)), 0, 0);
    }

    /** Whether the ballot is a {@link #floor}, and no proposer's. The first floor is {@link Ballot#NONE}. */
    static boolean isFloor(Ballot ballot) {
        return ballot.actor() == 0;
    }

    private static Ballot ballotOf(VoteRequest request) {
        return switch (request) {
            case VoteRequest.Look look -> Ballot.NONE;
            case VoteRequest.Prepare prepare -> prepare.ballot();
            case VoteRequest.Accept accept -> Register.of(accept.state()).accepted();
            case VoteRequest.AcceptDelta accept -> accept.delta().accepted();
        };
    }

    /**
     * Stores the state after the vote, unless it is stored already, and returns the vote. A full disk still stores the
     * votes that deletes need ({@link DiskReserve}), or it could never be emptied.
     */
    private CastVote grant(
            VoteRequest request,
            ReplicaStatus status,
            int partition,
            VersionSet held,
            VersionSet after,
            EventContext event) {
        Key key = request.key();
        checkBallots(Register.of(held), Register.of(after));
        WriteId writeId;
        StateDelta delta = null;
        if (after.isEmpty() || after.equals(held)) {
            // Nothing to write, but the vote must still wait if an earlier write of this state is not durable yet.
            writeId = stateView.pendingWrite(key, /* hintFor= */ null);
            // That write may wait long for room on the disk, and the votes would pile up behind it.
            if (writeId != null && !stateView.takesDeletes()) {
                return abstain(request, ReplicaStatus.STORAGE_FULL);
            }
        } else if (stateView.takes(after)
                || (stateView.takesDeletes()
                        && DiskReserve.admits(
                                held, after, partition, self, event.cluster().view()))) {
            // The log may store a delta in place of the state.
            delta = request instanceof VoteRequest.AcceptDelta accept
                    ? accept.delta()
                    : StateDeltas.between(held, after);
            Mutation.SetState voted = new Mutation.SetState(partition, key, after, delta);
            List<Mutation> logEntry =
                    new ArrayList<>(UnorderedWrites.save(self, voted, List.of(held), event.cluster(), event.out()));
            logEntry.add(voted);
            writeId = stateView.write(logEntry, event.out());
        } else {
            return abstain(request, ReplicaStatus.STORAGE_FULL);
        }
        boolean isKnown = switch (request) {
            case VoteRequest.Look look -> isKnown(after, look.knownDigest());
            case VoteRequest.Prepare prepare -> isKnown(after, prepare.knownDigest());
            case VoteRequest.Accept accept -> true;
            case VoteRequest.AcceptDelta accept -> true;
        };
        // The vote carries the state only if the asker lacks it. A read that names a digest needs only a yes or no.
        boolean isWanted = !isKnown && !(request instanceof VoteRequest.Look look && look.knownDigest() != 0);
        return new CastVote(
                new Vote(request.id(), status, true, ballotOf(request), isKnown, isWanted ? after : VersionSet.EMPTY),
                writeId,
                delta);
    }

    static void checkBallots(Register before, Register after) {
        Invariants.check(!before.promised().isAbove(after.promised()), "a vote never lowers the promised ballot");
        Invariants.check(!before.accepted().isAbove(after.accepted()), "a vote never lowers the accepted ballot");
    }

    /** Whether the asker holds this very state. A {@code knownDigest} of 0 means that it has named none. */
    private static boolean isKnown(VersionSet state, long knownDigest) {
        return knownDigest != 0 && knownDigest == StateDigest.of(state);
    }

    private static CastVote abstain(VoteRequest request, ReplicaStatus why) {
        return new CastVote(Vote.abstention(request.id(), why), /* writeId= */ null, /* delta= */ null);
    }
}
