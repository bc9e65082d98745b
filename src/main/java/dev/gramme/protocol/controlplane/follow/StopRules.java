package dev.gramme.protocol.controlplane.follow;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.PodStatus;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides when a Kubernetes pod that has received SIGTERM may stop. Until then it serves its peers. This is a pure
 * function of a {@link Situation}.
 *
 * <p>A surplus pod is never started again. It waits until it has left the ring and handed off its data. Any other pod
 * is only being restarted. It waits until the other owners of its partitions are up, so that they restart one at a
 * time, the highest ordinal first. If the whole set is stopping, the pods only wait for a ring change in progress.
 */
final class StopRules {
    private StopRules() {}

    /** Returns what the node waits for; empty if it may stop. */
    static Optional<Rejection> obstacle(Situation situation) {
        if (isWholeSetStopping(situation)) {
            // All pods go, so nobody would take data or a turn to restart. Only a set that was scaled to 0 first
            // finishes a ring change; one that seems to be uninstalled stops at once.
            return situation.size() == 0 && canFinishChange(situation)
                    ? Rejection.of("the ring change in progress must complete first")
                    : Optional.empty();
        }
        if (situation.pods().isSurplus(situation.self(), situation.size())) {
            return obstacleToLeaving(situation);
        }
        if (mayBeSurplus(situation) && !situation.elapsed().hasTimedOut()) {
            return Rejection.of("it is not yet certain whether it restarts or leaves");
        }
        return otherOwners(situation).stream()
                .map(owner -> obstacleToRestart(owner, situation))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /**
     * Whether the size is 0, or the StatefulSet seems to be uninstalled: this pod may no longer read it, and no pod
     * answers that it is running. An uninstall also deletes the Kubernetes Role that permits the read, so the pods may
     * never be told that the set is gone.
     */
    private static boolean isWholeSetStopping(Situation situation) {
        boolean isAnyRunning = situation.answers().entrySet().stream()
                .anyMatch(answer -> situation.pods().contains(answer.getKey())
                        && answer.getValue().stage() == PodStatus.Stage.RUNNING);
        // The other pods may be running, and just have missed one poll. If a surplus pod stopped for that, it would
        // never be started again to hand off its data. So it also waits until a member has been absent for long.
        boolean isCertainEnough = !situation.pods().isSurplus(situation.self(), situation.size())
                || !situation.elapsed().longAbsent().isEmpty();
        return situation.size() == 0 || (situation.own().size().isDenied() && !isAnyRunning && isCertainEnough);
    }

    /**
     * Whether a ring change is unfinished at any node, and can go on. If the set stopped now, it could serve again only
     * with the pods of both rings, whatever size it is given.
     */
    private static boolean canFinishChange(Situation situation) {
        KnownCluster cluster = situation.cluster();
        Topology topology = situation.topology();
        if (situation.elapsed().isChangeStuck()
                || topology.requiredMembers().stream().anyMatch(cluster::isDown)) {
            return false;
        }
        // This node may have completed the change before others: a member has not settled the ring yet, or a node that
        // has left is still handing off its data.
        return topology.target() != null
                || cluster.descriptors().values().stream()
                        .filter(node -> !cluster.isDown(node.id()))
                        .anyMatch(node -> topology.members().contains(node.id())
                                ? !hasSameRing(node.id(), situation)
                                : node.storedBytes() > 0);
    }

    private static Optional<Rejection> obstacleToLeaving(Situation situation) {
        if (situation.topology().membersAndEvicted().contains(situation.self())
                || !situation.own().isEmpty()) {
            return Rejection.of("it has yet to hand off its data");
        }
        if (!situation.elapsed().isSizeStable()) {
            return Rejection.of("the size has only just changed, and a join may be in flight");
        }
        if (!situation.cluster().hasRing()) {
            return situation.doesAnyNodeKnowARing()
                    ? Rejection.of("it does not know yet whether it is a member")
                    : Optional.empty();
        }
        for (NodeId member : situation.topology().requiredMembers()) {
            if (!hasSameRing(member, situation)
                    && !situation.elapsed().longAbsent().contains(member)) {
                return Rejection.of(member + " has not confirmed that it has left");
            }
        }
        return Optional.empty();
    }

    /**
     * Whether the member has published the same ring, and the same change in progress, as this node. Otherwise it may
     * still need this node to complete a change.
     */
    private static boolean hasSameRing(NodeId member, Situation situation) {
        MemberDescriptor theirs = situation.cluster().descriptors().get(member);
        MemberDescriptor own =
                Objects.requireNonNull(situation.cluster().descriptors().get(situation.self()));
        return theirs != null
                && theirs.progress().settled() == own.progress().settled()
                && Objects.equals(theirs.progress().proposal(), own.progress().proposal());
    }

    /**
     * Whether this pod could be surplus although its last known size says otherwise. That size is in doubt if it can't
     * be read now, has just changed, or if another pod reads one that makes this pod surplus. The doubt does not matter
     * for a pod that even the smallest permitted set includes, such as pods 0 to 2 with N = 3.
     */
    private static boolean mayBeSurplus(Situation situation) {
        boolean isDoubtful = !situation.own().size().isKnown()
                || !situation.elapsed().isSizeStable()
                || situation.answers().entrySet().stream()
                        .filter(answer -> situation.pods().contains(answer.getKey()))
                        .anyMatch(answer -> situation
                                .pods()
                                .isSurplus(situation.self(), answer.getValue().size()));
        return isDoubtful && situation.pods().isSurplus(situation.self(), situation.leastSize());
    }

    private static SortedSet<NodeId> otherOwners(Situation situation) {
        Topology topology = situation.topology();
        SortedSet<NodeId> owners = new TreeSet<>();
        for (int partition = 0; partition < topology.settled().partitions(); partition++) {
            if (topology.owns(situation.self(), partition)) {
                owners.addAll(topology.owners(partition));
            }
        }
        owners.retainAll(topology.requiredMembers());
        owners.remove(situation.self());
        return owners;
    }

    /** Returns why this pod must wait for another owner before it restarts; empty if it need not. */
    private static Optional<Rejection> obstacleToRestart(NodeId owner, Situation situation) {
        PodStatus answer = situation.answers().get(owner);
        if (answer == null || !situation.cluster().isPresent(owner, answer)) {
            // Another owner is down, so a restart would take a second replica away. But the rollout that restarts this
            // pod may be what repairs that owner, so wait only for a limited time.
            return situation.elapsed().longAbsent().contains(owner)
                    ? Optional.empty()
                    : Rejection.of(owner + ", another owner of its partitions, is down");
        }
        // The owner is rebuilding its data, and needs this pod for that. But a rebuild needs all other owners, so it
        // may never end while a member is absent. Stop waiting for it once a member has been absent for long.
        if (!answer.isComplete()
                && situation.elapsed().longAbsent().isEmpty()
                && situation.topology().settled().members().containsKey(owner)) {
            return Rejection.of(owner + ", another owner of its partitions, is rebuilding its data");
        }
        boolean goesFirst =
                answer.stage() == PodStatus.Stage.WAITING && PodSet.ORDER.compare(owner, situation.self()) > 0;
        return goesFirst ? Rejection.of(owner + " restarts first") : Optional.empty();
    }
}
