package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RemovalAdvice;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * The progress of the rebuilds at a node that started without some of its data, typically on an empty disk.
 *
 * <p>The node is not ready until it {@linkplain #isDone is done}, however long that takes. An orchestrator such as
 * Kubernetes sees only readiness, and may replace the next node's disk as soon as all nodes are ready. A file that is
 * damaged later does not count here, because the node goes on serving everything else.
 *
 * @param owned the partitions that the node owns, or will own if it is joining
 * @param left those of them that it has yet to complete
 * @param missingSources other owners of these that are down. Each may hold the last copy of a write
 * @param orRemove the {@link RemovalAdvice} for them
 */
public record RebuildStatus(NodeId self, int owned, int left, SortedSet<NodeId> missingSources, String orRemove) {

    /** @param isAwaited whether a partition has been incomplete ever since the node started or lost all its data */
    public static RebuildStatus of(NodeId self, ClusterView view, IntPredicate isAwaited) {
        Topology topology = view.topology();
        // A joining node is only in the proposed ring, not yet in the settled one.
        Ring ring = topology.settled().members().containsKey(self) ? topology.settled() : topology.latest();
        int left = 0;
        SortedSet<NodeId> missingSources = new TreeSet<>();
        for (int partition = 0; partition < ring.partitions(); partition++) {
            if (isAwaited.test(partition) && ring.owns(self, partition)) {
                left++;
                missingSources.addAll(topology.remainingOwners(partition, self));
                if (topology.evictsOwnerOf(partition)
                        && topology.evicted() instanceof NodeId evicted
                        && !evicted.equals(self)) {
                    // The change evicts an owner, which may hold the last copy of a write. Unlike a forced removal, an
                    // eviction does not give those writes up, so the rebuild waits for that owner too.
                    missingSources.add(evicted);
                }
            }
        }
        missingSources.removeIf(view::mayAnswer);
        String orRemove = missingSources.isEmpty()
                ? ""
                : RemovalAdvice.after(
                        missingSources.first(),
                        topology,
                        node -> view.liveness()
                                        .getOrDefault(node, Liveness.DOWN)
                                        .state()
                                == Liveness.State.DOWN);
        return new RebuildStatus(self, ring.ownedPartitions(self), left, missingSources, orRemove);
    }

    public boolean isDone() {
        return left == 0;
    }

    /** Describes the progress of a node that is not done, for operators. */
    public String progress() {
        return self + " is not ready until it has its data: " + (owned - left) + " of " + owned
                + " partitions are complete";
    }

    /** Says what an operator must do before the node can finish; empty if nothing. */
    public Optional<String> obstacle() {
        if (missingSources.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(self + " can't finish its rebuild without " + missingSources
                + ", which may hold the last copy of some writes. Start each of these nodes. If one has lost"
                + " its disk, start it on a new one, and restore a backup afterwards" + orRemove);
    }
}
