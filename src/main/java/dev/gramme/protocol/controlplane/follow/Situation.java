package dev.gramme.protocol.controlplane.follow;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.message.PodStatus;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Everything that a node with {@code --follow} knows when it decides which pods join or leave the ring
 * ({@link ResizeRules}), and whether it may stop after SIGTERM ({@link StopRules}).
 *
 * @param own the latest facts about this node's own pod, including its latest attempt to read the size
 * @param size the last size that this node could read; {@link PodStatus#UNKNOWN_SIZE} if there was none
 * @param cluster the ring, and what gossip says about the nodes
 * @param answers the states of the nodes that have answered the latest poll, this one included
 */
record Situation(
        NodeId self,
        PodObservation own,
        int size,
        KnownCluster cluster,
        SortedMap<NodeId, PodStatus> answers,
        Elapsed elapsed) {
    /**
     * Which of the {@link FollowTimings} have passed.
     *
     * @param isSizeStable whether the size has been the same for long enough to act on it; likewise the pods' zones
     * @param isOutOfPatience whether SIGTERM came too long ago to keep waiting for a size that is known and stable
     * @param longAbsent the members that have been absent for too long since SIGTERM to wait for them
     */
    record Elapsed(
            boolean isSizeStable, boolean areZonesStable, boolean isOutOfPatience, SortedSet<NodeId> longAbsent) {}

    PodSet pods() {
        return PodSet.of(self);
    }

    Topology topology() {
        return cluster.topology();
    }

    /** The smallest size that leaves the ring with N members, counting those that are no pods of this set. */
    int leastSize() {
        Ring ring = topology().latest();
        long ofOtherSets =
                ring.memberIds().stream().filter(id -> !pods().contains(id)).count();
        return Math.max(1, ring.replicas() - (int) ofOtherSets);
    }

    boolean doesAnyNodeKnowARing() {
        return answers.values().stream().anyMatch(PodStatus::hasRing)
                || cluster.records().values().stream()
                        .anyMatch(record -> record.progress().settled() > 0);
    }
}
