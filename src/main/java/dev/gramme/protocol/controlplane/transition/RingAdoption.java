package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides whether this node adopts the ring that another member has sent.
 * {@link dev.gramme.protocol.controlplane.RingAgreement} asks for each ring table that arrives, and carries out the
 * {@link Decision}.
 *
 * <p>Normally the ring with the higher version wins. This class recognises the exceptions:
 *
 * <ul>
 *   <li>The ring belongs to another cluster, as it does not match the lineage ({@link Ring#lineageIfFirst}) that this
 *       class keeps.
 *   <li>The ring shows that this node was a member before it lost its disk, so its partitions lack acknowledged writes.
 *   <li>The ring shows that this node was removed by force, so it may hold writes that no owner has.
 * </ul>
 *
 * <p>Ring version 0 means "no ring".
 */
public final class RingAdoption {
    /** The decision about another member's ring. */
    public sealed interface Decision {
        /** The sender has no ring, or a transition that this node must not take from it. Nothing is merged. */
        record Ignore() implements Decision {}

        /** The two rings are incompatible. The reason is for operators. */
        record Refuse(String reason) implements Decision {}

        /** The sender's ring is the same as this node's, or older. */
        record KeepOwn() implements Decision {}

        /**
         * The sender's ring is a later one.
         *
         * @param isLeftOut whether this node was removed from it by force
         */
        record AdoptLater(boolean isLeftOut) implements Decision {}

        /**
         * This node takes the sender's ring and its transition in progress, of which it remembers nothing.
         *
         * @param isForgotten whether this node knew them before it lost its disk; otherwise it just has no ring
         */
        record AdoptWithoutMemory(boolean isForgotten) implements Decision {}
    }

    private final NodeId self;
    private final RingTransition transition;
    private final RingBootstrap bootstrap;

    private long lineage;

    /** @param lineage of the ring on this node's disk; 0 if there is none, or if it is not known */
    public RingAdoption(NodeId self, RingTransition transition, RingBootstrap bootstrap, long lineage) {
        this.self = self;
        this.transition = transition;
        this.bootstrap = bootstrap;
        this.lineage = lineage;
    }

    /** The lineage of the ring that this node uses; 0 if it is not known. */
    public long lineage() {
        return lineage;
    }

    /** Notes that this node has made the first ring of a cluster itself. */
    public void founded(Ring first) {
        lineage = first.lineageIfFirst();
    }

    /** Notes that this node has given up its ring, to join another cluster. */
    public void forgetLineage() {
        lineage = 0;
    }

    /**
     * Judges the ring table of a member, and learns the lineage from it if this node does not know its own.
     *
     * @param theirLineage 0 if it is not known
     */
    public Decision judge(
            RingSnapshot other, long theirLineage, NodeId from, SortedMap<NodeId, MemberDescriptor> descriptors) {
        Ring theirs = other.settled();
        Ring mine = transition.settled();
        if (theirs.version() == 0) {
            return new Decision.Ignore();
        }
        bootstrap.ringReceived();
        Optional<Rejection> shapeRejection = RingGossip.shapeRejection(theirs, mine);
        if (shapeRejection.isPresent()) {
            return new Decision.Refuse("its ring " + shapeRejection.get().reason() + ": it belongs to another cluster");
        }
        Optional<Rejection> lineageRejection = RingGossip.lineageRejection(theirs, mine, lineage, theirLineage);
        if (lineageRejection.isPresent()) {
            return new Decision.Refuse(lineageRejection.get().reason());
        }
        Decision decision = judgeRingOfSameCluster(other, from, descriptors);
        boolean isAccepted = !(decision instanceof Decision.Ignore || decision instanceof Decision.Refuse);
        if (isAccepted && lineage == 0) {
            lineage = theirLineage;
        }
        return decision;
    }

    private Decision judgeRingOfSameCluster(
            RingSnapshot other, NodeId from, SortedMap<NodeId, MemberDescriptor> descriptors) {
        Ring theirs = other.settled();
        Ring mine = transition.settled();
        Proposal proposal = other.proposal();
        boolean isForgotten = hasForgottenRing(theirs)
                || (theirs.equals(mine) && proposal != null && hasForgottenTransition(proposal, from, descriptors));
        if (mine.version() == 0 || isForgotten) {
            boolean mayAdopt =
                    proposal == null || bootstrap.mayAdoptTransitionFrom(from, theirs, proposal, descriptors);
            return mayAdopt ? new Decision.AdoptWithoutMemory(isForgotten) : new Decision.Ignore();
        }
        if (theirs.version() > mine.version()) {
            return new Decision.AdoptLater(isLeftOut(theirs, mine));
        }
        if (theirs.version() == mine.version() && !theirs.equals(mine)) {
            return new Decision.Refuse("its ring differs from this node's ring of the same version " + mine.version()
                    + ": their lists of members, zones, weights or --replicas differ; make them the same, and start the node whose"
                    + " list was wrong with an empty data directory, because the ring on its disk takes precedence."
                    + " If that node has taken writes, export them first");
        }
        return new Decision.KeepOwn();
    }

    /**
     * Whether this node has lost its disk since it became a member of {@code theirs}. No transition completes without
     * its members, so a member that knows nothing of the transition was one with another disk: its present one is
     * empty, or an old one that was put back.
     */
    private boolean hasForgottenRing(Ring theirs) {
        // The normal case: this node is READY for that very ring, and another member has settled it first. With an
        // assumed lock, any loss of the disk was dealt with when the node adopted the transition.
        boolean hasFinishedItsPart =
                Objects.equals(theirs, transition.topology().target())
                        && (transition.phase() == Phase.READY || transition.isLockAssumed());
        // An evicted member has missed the change without losing anything, so being listed as evicted proves no loss.
        return theirs.version() > transition.settled().version()
                && theirs.members().containsKey(self)
                && !hasFinishedItsPart;
    }

    /**
     * Whether the others made {@code theirs} without this member, because it was removed by force. It may have the only
     * copy of its data, so it hands that over before it drops it. A member that leaves in order is READY by then.
     */
    private boolean isLeftOut(Ring theirs, Ring mine) {
        Ring target = transition.topology().target();
        boolean hasLeft = transition.phase() == Phase.READY
                && target != null
                && !target.members().containsKey(self);
        // This node may have gone down at the end of its own join, and have been evicted later. Its settled ring then
        // does not list it, although it has taken writes as an owner, so the proposed ring counts too.
        boolean wasMember = mine.members().containsKey(self)
                || (theirs.isEvicted(self) && transition.topology().members().contains(self));
        return wasMember && !theirs.members().containsKey(self) && !hasLeft;
    }

    /** Whether this node took part in this transition before it lost its disk, or went back to a snapshot. */
    private boolean hasForgottenTransition(
            Proposal theirs, NodeId from, SortedMap<NodeId, MemberDescriptor> descriptors) {
        if (theirs.isWithdrawal() || theirs.excluded().contains(self)) {
            return false;
        }
        // This node has proposed a rival since. It goes back only if no member is left that could follow it.
        if (transition.proposal() instanceof Proposal mine) {
            return mine.supersedes(theirs)
                    && !transition.isLocked()
                    && !mine.excluded().contains(from)
                    && areAllOthersReady(theirs, descriptors);
        }
        // Copying begins only when all members are PREPARED, so this node must have been.
        return theirs.proposer().equals(self)
                || descriptors.values().stream()
                        .anyMatch(member -> !member.id().equals(self) && hasCopiedFor(theirs, member.progress()));
    }

    /** Whether the proposal needs this node, and all others that it needs read from its owners. */
    private boolean areAllOthersReady(Proposal proposal, SortedMap<NodeId, MemberDescriptor> descriptors) {
        SortedSet<NodeId> others = new TreeSet<>(transition.settled().memberIds());
        others.addAll(Objects.requireNonNull(proposal.target()).memberIds());
        others.removeAll(proposal.excluded());
        return others.remove(self)
                && !others.isEmpty()
                && others.stream()
                        .allMatch(node -> descriptors.get(node) instanceof MemberDescriptor member
                                && member.progress().settled() == proposal.base()
                                && proposal.id().equals(member.progress().proposal())
                                && member.progress().phase() == Phase.READY);
    }

    /** Whether a member has received partitions for this change, or for another with its number. */
    private static boolean hasCopiedFor(Proposal proposal, TransitionProgress progress) {
        return progress.settled() == proposal.base()
                && progress.proposal() instanceof Proposal.Id id
                && id.hasSameNumber(proposal.id())
                && (progress.received() > 0
                        || (progress.phase() instanceof Phase phase && phase.isAtLeast(Phase.RECEIVED)));
    }
}
