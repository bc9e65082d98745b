package dev.gramme.protocol.readiness;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.PreferenceList;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the partitions for which this node, by its view of the ring and of who is up, can't reach a quorum, and lists
 * the members that are not healthy. The health checks decide by it. A fallback is a node that stands in for an
 * unreachable owner of a partition.
 *
 * @param partitions the number of all partitions
 * @param unreadable partitions with fewer than R nodes to read from, fallbacks included
 * @param unwritable partitions with fewer than W nodes to write to, fallbacks included
 * @param ownerless partitions that only fallbacks could be read from
 * @param belowN partitions with an owner that is not live
 * @param suspects members, present or joining, that have missed a ping but are not considered down yet, in order of id
 * @param down members that are down, in order of id
 * @param readOnly members that are up but whose disk takes no writes, in order of id
 */
public record QuorumAvailability(
        int partitions,
        int unreadable,
        int unwritable,
        int ownerless,
        int belowN,
        List<NodeId> suspects,
        List<NodeId> down,
        List<NodeId> readOnly) {

    /** For the R and W of a bucket that sets none. */
    public static QuorumAvailability ofDefaults(ClusterView view) {
        BucketProperties defaults = BucketProperties.defaults("any", view.ring().replicas());
        return of(view, defaults.r(), defaults.w());
    }

    public static QuorumAvailability of(ClusterView view, int r, int w) {
        int unreadable = 0;
        int unwritable = 0;
        int ownerless = 0;
        int belowN = 0;
        int partitions = view.ring().partitions();
        for (int partition = 0; partition < partitions; partition++) {
            PreferenceList reads = view.forReads(partition);
            unreadable += reads.entries().size() < r ? 1 : 0;
            unwritable += view.forWrites(partition).entries().size() < w ? 1 : 0;
            ownerless += reads.primaryCount() == 0 ? 1 : 0;
            belowN += reads.primaryCount() < view.ring().ownersPerPartition() ? 1 : 0;
        }
        List<NodeId> suspects = new ArrayList<>();
        List<NodeId> down = new ArrayList<>();
        List<NodeId> readOnly = new ArrayList<>();
        for (NodeId id : view.topology().requiredMembers()) {
            Liveness known = view.liveness().getOrDefault(id, Liveness.DOWN);
            switch (known.state()) {
                case UP -> {
                    if (!known.writable()) {
                        readOnly.add(id);
                    }
                }
                case SUSPECT -> suspects.add(id);
                case DOWN -> down.add(id);
            }
        }
        return new QuorumAvailability(partitions, unreadable, unwritable, ownerless, belowN, suspects, down, readOnly);
    }

    /** Whether every partition has both quorums, and an owner. Fallbacks alone would miss existing keys. */
    boolean isComplete() {
        return unreadable == 0 && unwritable == 0 && ownerless == 0;
    }

    public static String names(List<NodeId> nodes) {
        return String.join(",", nodes.stream().map(NodeId::name).toList());
    }
}
