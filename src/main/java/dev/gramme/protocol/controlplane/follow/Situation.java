package dev.gramme.protocol.controlplane.follow;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.message.cluster.PodStatus;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Everything that a node with {@code --follow} knows when it decides which pods join or leave the ring
 * ({@link ResizeRules}), and whether it may stop after SIGTERM ({@link StopRules}).
 *
 * @param own the latest facts about this node's own pod, including its latest attempt to read the size
 * @param size the last size that this node could read; {@link PodStatus#UNKNOWN_SIZE} if there was none
 * @param wantedReplicas the N to reach; 0 to leave N alone
 * @param cluster the ring, and what gossip says about the nodes
 * @param answers the states of the nodes that have answered the latest poll, this one included
 */
record Situation(
        NodeId self,
        PodObservation own,
        int size,
        int wantedReplicas,
        KnownCluster cluster,
        SortedMap<NodeId, PodStatus> answers,
        Elapsed elapsed) {
    /**
     * Which of the {@link FollowTimings} have passed.
     *
     * @param isSizeStable whether the size has been the same for long enough to act on it; likewise the pods' zones
     * @param hasTimedOut whether SIGTERM came too long ago to keep waiting for a size that is known and stable
     * @param isChangeStuck whether no ring change has advanced for too long since SIGTERM
     * @param longAbsent the members that have been absent for too long since SIGTERM to wait for them
     */
    record Elapsed(
            boolean isSizeStable,
            boolean areZonesStable,
            boolean hasTimedOut,
            boolean isChangeStuck,
            SortedSet<NodeId> longAbsent) {}

    PodSet pods() {
        return PodSet.of(self);
    }

    Topology topology() {
        return cluster.topology();
    }

    /**
     * Whether a pod's answer supports this node's size. Kubernetes renews no token of a terminating pod, so a surplus
     * one may never read the size again. It is enough that it already knows that it must leave.
     */
    boolean agreesOnSize(NodeId pod, PodStatus answer) {
        return answer.size() == PodStatus.UNKNOWN_SIZE
                ? answer.stage() == PodStatus.Stage.LEAVING && pods().isSurplus(pod, size)
                : answer.size() == size;
    }

    /**
     * The smallest size that leaves the ring with N members, counting those that are no pods of this set. A smaller one
     * is refused as a mistake. Of the present and the next N, the lower counts: if an operator lowers N and the size
     * together, the old N must not block that, and a higher N does not bind before the ring has it.
     */
    int leastSize() {
        return Math.max(1, Math.min(dueReplicas(), topology().latest().replicas()) - membersOfOtherSets());
    }

    /**
     * The N that the next ring should have. It rises towards the wanted one as far as the size allows. It falls only if
     * a lower one is wanted, so that a mistaken size deletes no replicas.
     */
    int dueReplicas() {
        int present = topology().latest().replicas();
        if (wantedReplicas == 0) {
            return present;
        }
        return Math.min(wantedReplicas, Math.max(cluster.hasRing() ? present : 1, size + membersOfOtherSets()));
    }

    private int membersOfOtherSets() {
        return (int) topology().latest().memberIds().stream()
                .filter(id -> !pods().contains(id))
                .count();
    }

    boolean doesAnyNodeKnowARing() {
        return answers.values().stream().anyMatch(PodStatus::hasRing)
                || cluster.descriptors().values().stream()
                        .anyMatch(descriptor -> descriptor.progress().settled() > 0);
    }
}
