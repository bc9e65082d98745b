package dev.gramme.protocol.controlplane.eviction;

import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.RemovalAdvice;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.KnownStorage;
import dev.gramme.protocol.controlplane.follow.KnownCluster;
import dev.gramme.protocol.controlplane.transition.EvictionStatus;
import dev.gramme.protocol.controlplane.transition.EvictionStatus.Stage;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Message.EvictionAnswer.Consent;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides what one node may do about an eviction, judging by its own view of the cluster. It changes nothing. */
record EvictionRules(
        NodeId self, KnownCluster cluster, KnownStorage storage, LivenessTimers timers, EvictionTimings timings) {

    /** Returns null if no member is evicted or due. If nothing is in the way, the proposer polls the others. */
    @Nullable
    EvictionStatus status() {
        Topology topology = cluster.topology();
        if (topology.settled().eviction() instanceof Eviction eviction) {
            return statusOf(eviction);
        }
        // The settled ring has no eviction, so this one belongs to the change in progress.
        if (topology.evicted() instanceof NodeId member) {
            return new EvictionStatus(
                    member,
                    Stage.COPYING,
                    waitForOthers(member)
                            .or(() -> waitForRebuild(member))
                            .orElse("the other members are copying its partitions"));
        }
        if (!RemovalAdvice.reachesMajority(topology, cluster::isDown)) {
            // This node reaches no majority, so it may itself be cut off from healthy members. Report none as due.
            return null;
        }
        return topology.settled().memberIds().stream()
                .filter(member -> topology.serves(member) && isDue(member))
                .findFirst()
                .map(member -> new EvictionStatus(
                        member,
                        Stage.DUE,
                        waitForOthers(member)
                                .orElse(
                                        topology.target() == null
                                                ? ""
                                                : "a ring change is in progress: cancel it, or add `gramme cluster evict "
                                                        + member + "` and commit")))
                .orElse(null);
    }

    /** A member stays due after its eviction was withdrawn, so that the status shows why it is still in the ring. */
    private boolean isDue(NodeId member) {
        return timings.evicts() && cluster.isDown(member) && timers.hasBeenAway(member, timings.evictAfter());
    }

    /**
     * Whether the member may be evicted now. Unlike in {@link #isDue}, the period starts again with each ring change.
     */
    private boolean isOverdue(NodeId member) {
        return cluster.isDown(member) && timers.hasBeenDown(member, timings.evictAfter());
    }

    private EvictionStatus statusOf(Eviction eviction) {
        NodeId member = eviction.member().id();
        boolean isRejoining = cluster.topology().members().contains(member);
        if (cluster.isDown(member)) {
            return new EvictionStatus(member, Stage.AWAY, member + " is down: start it" + orRemove(member));
        }
        if (isRejoining) {
            return new EvictionStatus(
                    member, Stage.REJOINING, waitForOthers(member).orElse(member + " is receiving its partitions"));
        }
        return new EvictionStatus(member, Stage.RETURNED, waitForOthers(member).orElse(waitToRejoin(eviction)));
    }

    private String waitToRejoin(Eviction eviction) {
        if (cluster.topology().target() != null) {
            return "another ring change is in progress";
        }
        NodeId member = eviction.member().id();
        Duration probation = timings.probation(eviction);
        return timers.hasBeenUp(member, probation)
                ? ""
                : member + " must hand off its data, and stay up for " + Units.seconds(probation.toSeconds());
    }

    private Optional<String> waitForOthers(NodeId member) {
        return othersThan(member)
                .filter(cluster::isDown)
                .findFirst()
                .map(other -> other + " is down, and all other members are needed: start it" + orRemove(other));
    }

    private Stream<NodeId> othersThan(NodeId member) {
        return cluster.topology().requiredMembers().stream().filter(other -> !other.equals(member));
    }

    private Optional<String> waitForRebuild(NodeId member) {
        return rebuildingFrom(member)
                .map(other -> other + " is rebuilding partitions of which " + member + " may hold the last copy, so the"
                        + " copying waits for " + member + ": start it" + orRemove(member));
    }

    private Optional<NodeId> rebuildingFrom(NodeId member) {
        return storage.rebuildingFrom(member, cluster.topology().settled()).stream()
                .findFirst();
    }

    private String orRemove(NodeId member) {
        return RemovalAdvice.after(member, cluster.topology(), cluster::isDown);
    }

    /** Returns the withdrawal of the eviction or rejoin in progress, if it has lost its purpose or can't finish. */
    Optional<ClusterCommand.Withdraw> withdrawal() {
        Topology topology = cluster.topology();
        if (!(topology.proposal() instanceof Proposal proposal)
                || !(topology.evicted() instanceof NodeId member)
                || !topology.serves(self)) {
            return Optional.empty();
        }
        Optional<String> reason = reasonToWithdraw(member, proposal);
        if (reason.isPresent()) {
            return Optional.of(new ClusterCommand.Withdraw(proposal.id(), reason.get(), List.of(member)));
        }
        return Eviction.isAutomaticStep(topology.settled(), topology.latest())
                ? reasonToGiveUp(member).map(why -> new ClusterCommand.Withdraw(proposal.id(), why, List.of()))
                : Optional.empty();
    }

    /** Finds out whether the change evicts a member that is back, or readmits one that has gone again. */
    private Optional<String> reasonToWithdraw(NodeId member, Proposal proposal) {
        Topology topology = cluster.topology();
        if (topology.settled().eviction() instanceof Eviction eviction) {
            return topology.serves(member) && timers.hasBeenDown(member, timings.probation(eviction))
                    ? Optional.of(member + " was down again")
                    : Optional.empty();
        }
        // The member that is being evicted seems to be up, but perhaps only because this node has not noticed its
        // failure yet. So it counts as back only if it has also published this proposal, which it can't do while down.
        boolean isBack = cluster.isUp(member)
                && cluster.descriptors().get(member) instanceof MemberDescriptor descriptor
                && descriptor.progress().settled() == proposal.base()
                && proposal.id().equals(descriptor.progress().proposal());
        return isBack ? Optional.of(member + " was back") : Optional.empty();
    }

    /**
     * Finds out why an automatic change can't finish. Each reason also keeps it from starting again. The proposer
     * watches the free space of all receivers, but it may be down.
     */
    private Optional<String> reasonToGiveUp(NodeId member) {
        Topology topology = cluster.topology();
        if (cluster.isFull(self)
                && IntStream.range(0, topology.settled().partitions()).anyMatch(p -> topology.gains(self, p))) {
            return Optional.of("the disk of " + self + " was full");
        }
        // Another member that is down blocks the change, but may only be restarting, so it gets time. Without automatic
        // evictions there is no period for that, and the one for rejoins stands in.
        Duration period = timings.evicts() ? timings.evictAfter() : timings.rejoinAfter();
        return othersThan(member)
                .filter(other -> timers.hasBeenDown(other, period))
                .findFirst()
                .map(other -> other + " was down")
                .or(() -> rebuildingFrom(member)
                        .map(other -> other + " had lost data that only " + member + " may hold"));
    }

    /** Returns the nodes that must consent: the members of the next ring. */
    SortedSet<NodeId> voters(EvictionStatus status) {
        SortedSet<NodeId> voters = new TreeSet<>(cluster.topology().membersAndEvicted());
        if (status.stage() == Stage.DUE) {
            voters.remove(status.member());
        }
        return voters;
    }

    /** Only the lowest member that is not down polls and proposes, so that the members make no rival proposals. */
    boolean isProposer() {
        return cluster.topology().settled().memberIds().stream()
                .filter(member -> !cluster.isDown(member))
                .limit(1)
                .anyMatch(self::equals);
    }

    Consent consent(Message.EvictionQuestion question, ControlEvent.StorageObserved own) {
        Ring ring = cluster.topology().settled();
        if (ring.version() != question.ringVersion() || cluster.topology().target() != null) {
            return Consent.OTHER_RING;
        }
        if (ring.isEvicted(question.member())) {
            // The question is about a rejoin. The evicted member may hold the only copy of some writes, and a joining
            // node sets its old data aside. So it consents only once it has handed off everything.
            return ring.isEvicted(self) && !own.isEmpty() ? Consent.NOT_EMPTY : Consent.GIVEN;
        }
        if (!timings.evicts()) {
            return Consent.NO_SETTING;
        }
        if (!isOverdue(question.member())) {
            return Consent.TOO_EARLY;
        }
        // A rebuild needs all other owners, including the absent one, so the eviction could not finish.
        return own.isComplete() ? Consent.GIVEN : Consent.INCOMPLETE;
    }

    static Optional<Rejection> rejection(NodeId voter, Message.@Nullable EvictionAnswer answer, NodeId member) {
        if (answer == null) {
            return Rejection.of(voter + " does not answer");
        }
        return switch (answer.consent()) {
            case GIVEN -> Optional.empty();
            case OTHER_RING -> Rejection.of(voter + " has not settled on the same ring");
            case NO_SETTING -> Rejection.of(voter + " runs without --evict-after: set it on all members");
            case TOO_EARLY ->
                Rejection.of(voter + " has not found " + member
                        + " down for the whole period yet, which starts again with each ring change");
            case INCOMPLETE ->
                Rejection.of(voter + " is rebuilding partitions, and " + member + " may hold what it lacks: bring "
                        + member + " back");
            case NOT_EMPTY -> Rejection.of(voter + " is handing off its data");
        };
    }
}
