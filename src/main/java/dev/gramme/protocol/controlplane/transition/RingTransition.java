package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Invariants;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one member in a transition. It holds the settled ring, the proposal, and the {@link Phase} that
 * this member has reached. {@link dev.gramme.protocol.controlplane.RingAgreement} feeds it proposals and the progress
 * of all members, and {@link #advance} takes the steps that {@link TransitionRules} allow. A member goes on only when
 * all others have reached its phase.
 *
 * <p>This state is in memory and may be ahead of the disk. Other members hear of a phase only once it is stored.
 *
 * <p>A <em>withdrawal</em> is a proposal without a ring, which cancels a lower one. A proposal <em>excludes</em> the
 * dead members that it does not wait for.
 *
 * <p>The result is the {@link Topology} by which requests are routed, and its epoch grows when the routing changes.
 * Some steps wait until the data planes have <em>caught up</em>: they have answered all requests that they began in an
 * earlier epoch.
 */
public final class RingTransition {
    private final NodeId self;
    private final TransitionRules rules;
    /** By loop, the latest epoch for which the data plane has reported that it has answered all earlier requests. */
    private final long[] caughtUp;

    private Ring settled;
    private @Nullable Proposal proposal;
    /** Null without a proposal, and until this node is PREPARED for it. */
    private @Nullable Phase phase;

    private BitSet received = new BitSet();
    /** Whether this node has begun to copy partitions, which it does once all members are PREPARED. */
    private boolean isTransferring;
    /** Whether new reads use the new owners. The phase stays LOCKED until the earlier reads have ended. */
    private boolean isReadingNew;

    private boolean isLockAssumed;
    /** The proposal for which this node does not become RECEIVED yet, so that no member can lock it. */
    private Proposal.@Nullable Id heldBack;
    /** Grows whenever requests must go to other owners than before. */
    private long epoch = 1;

    private Topology topology;
    private int gained;
    /** The rings that {@link #gained} was counted for. */
    private @Nullable Ring countedFrom;

    private @Nullable Ring countedTo;

    /** All data planes count as caught up, because no request has begun yet. */
    public RingTransition(NodeId self, int loops, Ring settled, TransitionRules rules) {
        this.self = self;
        this.rules = rules;
        this.caughtUp = new long[loops];
        Arrays.fill(caughtUp, epoch);
        this.settled = settled;
        this.topology = snapshot();
    }

    /**
     * Continues where this node was when its process ended.
     *
     * <p>No request of its data planes is left. But if the node was not PREPARED, it may not have learned yet which
     * tombstones were purged, and until then it refuses writes as a new owner. A new epoch makes it wait for the data
     * planes to report that, instead of becoming PREPARED at once.
     */
    public void resume(PersistedTopology persisted) {
        settled = persisted.table().settled();
        proposal = persisted.table().proposal();
        phase = persisted.phase();
        received = (BitSet) persisted.received().clone();
        isReadingNew = phase == Phase.READY;
        isLockAssumed = persisted.isLockAssumed();
        if (proposal != null && phase == null) {
            newEpoch();
        }
        topology = snapshot();
    }

    public Topology topology() {
        return topology;
    }

    public Ring settled() {
        return settled;
    }

    /** The proposal that this node uses, perhaps a withdrawal; null if there is none. */
    public @Nullable Proposal proposal() {
        return proposal;
    }

    public @Nullable Phase phase() {
        return phase;
    }

    public BitSet received() {
        return (BitSet) received.clone();
    }

    /**
     * Whether this node holds on to its proposal: it is LOCKED, or it adopted the proposal with an empty disk and may
     * have been LOCKED before.
     */
    public boolean isLocked() {
        return isLockAssumed || (phase != null && phase.isAtLeast(Phase.LOCKED));
    }

    /** Whether this node adopted the proposal with an empty disk, and may have been LOCKED before. */
    public boolean isLockAssumed() {
        return isLockAssumed;
    }

    /** Uses this settled ring from now on, without a proposal. */
    public void settle(Ring ring) {
        Invariants.check(
                ring.version() >= settled.version() || ring.version() == 0,
                "a node never returns to an older ring, unless it gives up its ring altogether");
        settled = ring;
        isLockAssumed = false;
        startProposal(null);
    }

    /**
     * Like {@link #settle}, for a node with an empty disk that joins a transition in progress, and may have taken part
     * in it before.
     */
    public void adoptWithoutMemory(Ring ring, Proposal inProgress) {
        Invariants.check(ring.version() >= settled.version(), "a node never adopts the transition of an older ring");
        settled = ring;
        startProposal(inProgress);
        isLockAssumed = !inProgress.isWithdrawal();
    }

    /**
     * Switches to another member's proposal if that is higher and this node may leave its own.
     *
     * @return whether anything changed
     */
    public boolean offer(Proposal other, SortedMap<NodeId, TransitionProgress> progressOfAll) {
        Proposal mine = proposal;
        if (other.base() != settled.version()) {
            return false;
        }
        // The same change: only further exclusions are news. They are added, and the phase is kept.
        if (mine != null && mine.isSameChange(other)) {
            if (mine.excluded().containsAll(other.excluded())) {
                return false;
            }
            proposal = mine.without(other.excluded());
            topology = snapshot();
            return true;
        }
        if (mine != null
                && (!other.supersedes(mine) || !rules.mayAbandon(topology, mine, other, isLocked(), progressOfAll))) {
            return false;
        }
        isLockAssumed = false;
        startProposal(other);
        return true;
    }

    private void startProposal(@Nullable Proposal next) {
        proposal = next;
        phase = null;
        isReadingNew = false;
        isTransferring = false;
        received = new BitSet();
        newEpoch();
    }

    /** Takes all steps that are possible now. */
    public void advance(SortedMap<NodeId, TransitionProgress> progressOfAll) {
        Proposal current = proposal;
        // A node that the proposal does not need goes through no phases. It adopts the new ring once a member has
        // settled it.
        while (current != null
                && !current.isWithdrawal()
                && topology.requiredMembers().contains(self)) {
            TransitionRules.Work work =
                    new TransitionRules.Work(isCaughtUp(), hasReceivedAll() && !isHeldBack(current));
            Phase leastPhase = rules.leastPhase(current, topology.requiredMembers(), progressOfAll);
            TransitionRules.Step step = rules.next(phase, isTransferring, isReadingNew, work, leastPhase);
            if (step == TransitionRules.Step.WAIT) {
                break;
            }
            take(step, current);
            current = proposal;
        }
    }

    /**
     * Keeps all members from locking this proposal; null to hold none back. The proposer of an automatic change does so
     * until the data is known to fit, because a locked change can't be withdrawn.
     */
    public void holdBack(Proposal.@Nullable Id change) {
        heldBack = change;
    }

    private boolean isHeldBack(Proposal current) {
        return heldBack != null && heldBack.equals(current.id());
    }

    private void take(TransitionRules.Step step, Proposal current) {
        switch (step) {
            case WAIT -> {}
            case PREPARE -> reach(Phase.PREPARED);
            case PULL -> {
                Invariants.check(phase != null, "a node writes to the new owners before it copies partitions");
                isTransferring = true;
            }
            case RECEIVE -> reach(Phase.RECEIVED);
            case LOCK -> reach(Phase.LOCKED);
            case READ -> {
                Invariants.check(phase != null, "a node writes to the new owners before it reads from them");
                isReadingNew = true;
                newEpoch();
            }
            case CONFIRM -> reach(Phase.READY);
            case SETTLE -> settle(Objects.requireNonNull(current.target()));
        }
        topology = snapshot();
    }

    private void reach(Phase next) {
        Invariants.check(
                phase == null || next.isAtLeast(phase), "a node never goes back to an earlier phase of a proposal");
        phase = next;
    }

    public void caughtUp(int loop, long caughtUpEpoch) {
        if (loop >= 0 && loop < caughtUp.length) {
            caughtUp[loop] = Math.max(caughtUp[loop], caughtUpEpoch);
        }
    }

    /**
     * Notes that a partition was received. That counts only if the present transition requires it, and only under
     * exactly its id. If an exclusion has overtaken the report, the data plane repeats the transfer under the new id.
     */
    public void received(Proposal.Id change, int partition) {
        Proposal mine = proposal;
        boolean isPresent = mine != null && mine.id().equals(change);
        if (isPresent && partition >= 0 && partition < settled.partitions() && topology.receives(self, partition)) {
            received.set(partition);
            topology = snapshot();
        }
    }

    /**
     * The number of partitions that this node must receive in the present transition. Cached, because it is asked for
     * after each event.
     */
    public int gained() {
        Ring target = topology.target();
        if (!Objects.equals(settled, countedFrom) || !Objects.equals(target, countedTo)) {
            countedFrom = settled;
            countedTo = target;
            gained = (int) IntStream.range(0, settled.partitions())
                    .filter(p -> topology.receives(self, p))
                    .count();
        }
        return gained;
    }

    private boolean hasReceivedAll() {
        return received.cardinality() == gained();
    }

    private boolean isCaughtUp() {
        return Arrays.stream(caughtUp).allMatch(caughtUpEpoch -> caughtUpEpoch >= epoch);
    }

    private void newEpoch() {
        epoch++;
        topology = snapshot();
    }

    private Topology snapshot() {
        boolean changing = proposal != null && !proposal.isWithdrawal();
        if (!changing) {
            return new Topology(
                    epoch,
                    settled,
                    /* proposal= */ null,
                    /* phase= */ null,
                    /* transferring= */ false,
                    received(),
                    /* isPhaseForgotten= */ false);
        }
        // Reads switch to the new owners before this node has reached READY, which waits for the earlier reads.
        Phase phaseForRouting = isReadingNew ? Phase.READY : phase;
        return new Topology(epoch, settled, proposal, phaseForRouting, isTransferring, received(), isLockAssumed);
    }
}
