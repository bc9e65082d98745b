package dev.gramme.protocol.node.follow;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.message.PodStatus;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The input of {@link ResizeRules} and {@link StopRules}, which the {@link SizeFollower} collects. The <em>size</em> is
 * the number of pods that the StatefulSet asks for.
 *
 * @param size the last size that this node could read; {@link PodStatus#UNKNOWN_SIZE} if there was none
 * @param answers of the nodes that have answered the latest poll, this one included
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
     * @param isOutOfPatience whether SIGTERM came too long ago to wait for a better size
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

    /** The smallest size that leaves the ring with N members. */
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
