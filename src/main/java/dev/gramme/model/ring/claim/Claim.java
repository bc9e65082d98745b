package dev.gramme.model.ring.claim;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Computes the owners of all partitions. The result depends only on the arguments, so every node with the same list of
 * members computes the same ring. Placement is separate from partitioning, after DeCandia et al. 2007, 6.2, strategy 3.
 *
 * <p>There are three steps, each with its own class:
 *
 * <ol>
 *   <li>{@link Quota} computes how many places each node gets, by its weight. The owners of a partition are spread over
 *       zones.
 *   <li>{@link PlacementRepair} chooses the places. It starts from a desired placement: the previous ring, or a
 *       well-mixed {@link InitialPlacement} for the first one. A minimum-cost flow then changes as few places as
 *       possible to satisfy quotas and zones.
 *   <li>{@link PreferenceOrder} orders the owners of each partition, so that each node comes first for its share.
 * </ol>
 *
 * <p>Zones come before weights: if N owners can be in N zones, they are, even if a small zone must then take more than
 * its weight.
 */
public final class Claim {
    private Claim() {}

    /**
     * Computes the first ring of a cluster, with version 1.
     *
     * @param partitions Q, 1 to {@link Ring#MAX_PARTITIONS}
     * @param replicas N, 1 or more
     * @param members one or more, with different ids, in any order
     */
    public static Ring first(int partitions, int replicas, Collection<RingMember> members) {
        if (partitions < 1 || partitions > Ring.MAX_PARTITIONS) {
            throw new IllegalArgumentException(
                    "partitions must be 1 to " + Ring.MAX_PARTITIONS + ", not " + partitions);
        }
        SortedMap<NodeId, RingMember> byId = byId(members);
        ClaimConstraints constraints = new ClaimConstraints(partitions, replicas, byId.values());
        int[] quota = Quota.of(constraints, new int[constraints.nodes()]);
        int[][] owners = new PlacementRepair(constraints, quota).from(InitialPlacement.of(constraints, quota));
        // The flow lists the owners of each partition by id. Balancing changes as little as it can, so mix them first.
        constraints.shuffle(owners);
        return ring(/* version= */ 1, replicas, byId, constraints, owners);
    }

    /**
     * Computes the ring after {@code previous}, for any change of the members: a join, a leave, another weight or zone,
     * a replacement, or several at once. Of all rings that satisfy quotas and zones, it returns one that moves the
     * fewest places.
     */
    public static Ring change(Ring previous, Collection<RingMember> members) {
        return change(previous, previous.replicas(), members);
    }

    /** As {@link #change(Ring, Collection)}, for a ring with this N. */
    public static Ring change(Ring previous, int replicas, Collection<RingMember> members) {
        SortedMap<NodeId, RingMember> byId = byId(members);
        ClaimConstraints constraints = new ClaimConstraints(previous.partitions(), replicas, byId.values());
        int[][] current = constraints.indexes(previous);
        int[] quota = Quota.of(constraints, constraints.count(current));
        int[][] owners = constraints.keepOrderOf(current, new PlacementRepair(constraints, quota).from(current));
        return ring(previous.version() + 1, replicas, byId, constraints, owners);
    }

    private static Ring ring(
            long version,
            int replicas,
            SortedMap<NodeId, RingMember> byId,
            ClaimConstraints constraints,
            int[][] owners) {
        PreferenceOrder.balance(constraints, owners);
        List<List<NodeId>> named = Arrays.stream(owners)
                .map(list -> Arrays.stream(list).mapToObj(constraints::id).toList())
                .toList();
        return new Ring(version, replicas, byId, named);
    }

    private static SortedMap<NodeId, RingMember> byId(Collection<RingMember> members) {
        SortedMap<NodeId, RingMember> byId = new TreeMap<>();
        for (RingMember member : members) {
            if (byId.put(member.id(), member) != null) {
                throw new IllegalArgumentException("two members are called " + member.id());
            }
        }
        if (byId.isEmpty()) {
            throw new IllegalArgumentException("a ring needs at least one member");
        }
        return byId;
    }
}
