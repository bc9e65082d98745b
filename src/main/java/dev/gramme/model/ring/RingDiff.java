package dev.gramme.model.ring;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lists the replicas that must be copied to get from one ring to another: each partition with each node that owns it in
 * {@code to} but not in {@code from}. The plan of a membership change is based on it. {@link #regroups} tells whether a
 * change could let a majority of a partition's new owners miss a write that a majority of the old ones has.
 *
 * @param gained in order of partition; unmodifiable
 */
public record RingDiff(Ring from, Ring to, List<Gain> gained) {

    /** @param node the new owner of the partition */
    public record Gain(int partition, NodeId node) {}

    public RingDiff {
        gained = List.copyOf(gained);
    }

    /** @throws IllegalArgumentException if the rings differ in their number of partitions */
    public static RingDiff between(Ring from, Ring to) {
        if (from.partitions() != to.partitions()) {
            throw new IllegalArgumentException(
                    "rings of " + from.partitions() + " and " + to.partitions() + " partitions cannot be compared");
        }
        List<Gain> gained = new ArrayList<>();
        for (int p = 0; p < to.partitions(); p++) {
            for (NodeId node : to.owners(p)) {
                if (!from.owns(node, p)) {
                    gained.add(new Gain(p, node));
                }
            }
        }
        return new RingDiff(from, to, gained);
    }

    /**
     * Returns a lower bound for the number of replicas to copy: the sum of how many more partitions each node owns than
     * before. The true minimum may be higher, because the replicas of a partition must stay in different zones.
     */
    public int leastPossible() {
        return to.memberIds().stream()
                .mapToInt(node -> Math.max(0, to.ownedPartitions(node) - from.ownedPartitions(node)))
                .sum();
    }

    /**
     * Whether the partition gets fewer owners, loses several owners in a zone that keeps some, or has an owner that
     * changes its zone. An old majority may then be a minority of the new owners: four of six can become one of three.
     * So all new owners must copy the partition, even those that had it ({@link Topology#regroups}).
     */
    public static boolean regroups(Ring before, Ring after, int partition) {
        return shrinks(before, after, partition)
                || Stream.concat(before.owners(partition).stream(), after.owners(partition).stream())
                        .anyMatch(owner -> changesZone(before, after, owner));
    }

    /**
     * Whether the partition has fewer owners than before, or a zone that keeps some loses several. In the first case no
     * new owner takes the place of one that leaves, so even one fewer may leave a write with less than W owners. Zones
     * matter only for local quorums, which are majorities of one zone's owners: the old and the new ones still overlap
     * if the zone loses a single owner.
     */
    private static boolean shrinks(Ring before, Ring after, int partition) {
        List<NodeId> owners = after.owners(partition);
        return owners.size() < before.owners(partition).size()
                || owners.stream()
                        .map(after::zoneOf)
                        .anyMatch(zone -> before.ownersIn(zone, partition).size()
                                        - after.ownersIn(zone, partition).size()
                                > 1);
    }

    /** Returns the members of both rings whose zones differ between them. */
    public static List<NodeId> changingZones(Ring before, Ring after) {
        return before.memberIds().stream()
                .filter(node -> changesZone(before, after, node))
                .toList();
    }

    private static boolean changesZone(Ring before, Ring after, NodeId node) {
        return before.members().containsKey(node)
                && after.members().containsKey(node)
                && !before.zoneOf(node).equals(after.zoneOf(node));
    }
}
