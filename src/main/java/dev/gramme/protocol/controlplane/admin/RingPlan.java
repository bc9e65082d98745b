package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.util.List;
import java.util.SortedSet;

/**
 * The effect of the staged changes. An operator reviews this plan, and then commits it to start the transition from the
 * ring {@code before} to {@code after}.
 *
 * @param id a hash of the two rings and the changes. A commit names it, and is refused if the plan has changed since
 * @param changes in order of node, joins included
 * @param excluded the dead members that are removed by force, replaced or evicted; the transition does not wait for
 *     them
 * @param shares the partitions of each member of either ring, in order of id
 * @param moves the number of replicas of partitions that go to a new owner
 * @param leastMoves the fewest moves of any ring with these shares; shown to operators for comparison
 * @param bytesToMove an estimate of the data that moves, from what the members hold now
 * @param warnings what the plan costs in safety, one line each, such as partitions with fewer than N owners or in fewer
 *     zones than possible
 */
public record RingPlan(
        String id,
        Ring before,
        Ring after,
        List<StagedChange> changes,
        SortedSet<NodeId> excluded,
        List<Share> shares,
        int moves,
        int leastMoves,
        long bytesToMove,
        List<String> warnings) {

    /**
     * @param before partitions owned now; 0 for a joining node
     * @param after partitions owned afterwards; 0 for a node that leaves
     * @param gains partitions to receive
     * @param bytesToReceive the size of these partitions, about
     * @param largestPartitionBytes the size of the largest partition that it owns in either ring; 0 if it gains none.
     *     The check of its free space reserves that much, for rewriting the partition's file
     */
    public record Share(
            NodeId id,
            String zone,
            int weight,
            int before,
            int after,
            int gains,
            long bytesToReceive,
            long largestPartitionBytes) {}

    public RingPlan {
        changes = List.copyOf(changes);
        shares = List.copyOf(shares);
        warnings = List.copyOf(warnings);
    }
}
