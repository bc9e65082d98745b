package dev.gramme.http.rest.cluster;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot.MemberState;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.util.SortedMap;

/**
 * Describes a node's part in its cluster in one sentence, for operators. Above all, it tells them when a node that has
 * left can be stopped.
 *
 * <p>The first cases compare the ring in force ({@code settled}) with the one after the change in progress, if any
 * ({@code latest}). A node in neither may be waiting for an operator to commit its join. Otherwise it must keep running
 * while it holds anything that others need or that it has yet to delete: hints, updates for an index or a change
 * stream, or partitions.
 */
final class StatusSentence {
    private StatusSentence() {}

    /** @param hints the number of hints that this node keeps, by owner */
    static String of(
            NodeId self,
            ClusterSnapshot cluster,
            Topology topology,
            SortedMap<NodeId, Long> hints,
            boolean hasPendingUpdates) {
        if (topology.settled().version() == 0) {
            return self + " is looking for its cluster and has no ring yet";
        }
        boolean isMember = topology.settled().members().containsKey(self);
        boolean willBeMember = topology.latest().members().containsKey(self);
        if (isMember && willBeMember) {
            return self + " is a member of ring " + topology.settled().version();
        }
        if (topology.latest().isEvicted(self)) {
            return storedBytes(self, cluster) == 0 && hints.isEmpty() && !hasPendingUpdates
                    ? self + " was evicted, and stores nothing any more: keep it running, so that it rejoins"
                    : self + " was evicted: keep it running, so that it hands off its data and rejoins";
        }
        if (isMember) {
            return self + " is leaving: it hands its partitions over to their new owners";
        }
        if (willBeMember) {
            return self + " is joining: it is receiving its partitions";
        }
        if (isStagedToJoin(self, cluster) && storedBytes(self, cluster) == 0) {
            return self + " waits to join: commit the plan to let it in";
        }
        if (storedBytes(self, cluster) == 0 && !hints.isEmpty()) {
            return self + " is not a member, but holds hints for " + hints.keySet()
                    + ": do not stop it before they have received them";
        }
        if (hasPendingUpdates) {
            return self + " is not a member, but has updates for an index or a stream:"
                    + " do not stop it before they are delivered";
        }
        return storedBytes(self, cluster) == 0
                ? self + " is not a member and stores nothing: it can be stopped"
                : self + " has left the cluster and is deleting its partitions";
    }

    private static boolean isStagedToJoin(NodeId self, ClusterSnapshot cluster) {
        return cluster.ring().staged().stream()
                .anyMatch(change -> change.node().equals(self) && change.kind() == StagedChange.Kind.JOIN);
    }

    private static long storedBytes(NodeId self, ClusterSnapshot cluster) {
        return cluster.members().stream()
                .filter(member -> member.id().equals(self))
                .mapToLong(MemberState::storedBytes)
                .sum();
    }
}
