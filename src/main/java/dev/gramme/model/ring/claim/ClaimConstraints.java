package dev.gramme.model.ring.claim;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingHash;
import dev.gramme.model.ring.RingMember;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/**
 * The input of a {@link Claim}, the assignment of partitions to nodes, in the form that its steps compute with: nodes
 * and zones are array indexes, in the order of their names. A placement is an {@code int[partition][position]} of node
 * indexes, with -1 for an open position. This class also converts, counts and orders such placements.
 *
 * <p>The N owners (replicas) of a partition are spread as evenly as possible over the zones, which are failure domains
 * such as racks. Each zone holds at least {@link #zoneLeast} and at most {@link #zoneMost} of the owners of every
 * partition. The two differ by one, or are equal for a zone that contributes all its nodes. They are the lowest limits
 * with which all zones together reach the required number of owners. For example, with N = 3 and two large zones, each
 * has at least one and at most two.
 */
final class ClaimConstraints {
    private final int partitions;
    private final int width;
    private final List<NodeId> ids = new ArrayList<>();
    private final int[] weight;
    private final int[] zoneOf;
    private final int[] zoneLeast;
    private final int[] zoneMost;

    /** @param members different ones, in order of id */
    ClaimConstraints(int partitions, int replicas, Collection<RingMember> members) {
        if (replicas < 1) {
            throw new IllegalArgumentException("replicas must be 1 or more, not " + replicas);
        }
        this.partitions = partitions;
        this.width = Math.min(replicas, members.size());
        this.weight = members.stream().mapToInt(RingMember::weight).toArray();
        TreeMap<String, Integer> zones = new TreeMap<>();
        for (RingMember member : members) {
            ids.add(member.id());
            zones.put(member.zone(), 0);
        }
        int next = 0;
        for (var zone : zones.entrySet()) {
            zone.setValue(next++);
        }
        this.zoneOf =
                members.stream().mapToInt(m -> zones.getOrDefault(m.zone(), 0)).toArray();
        int[] size = new int[zones.size()];
        for (int zone : zoneOf) {
            size[zone]++;
        }
        // Find the lowest limit of owners per zone with which the zones together can fill a partition.
        int level = 1;
        while (ownersAtLevel(size, level) < width) {
            level++;
        }
        int top = level;
        this.zoneMost = Arrays.stream(size).map(n -> Math.min(n, top)).toArray();
        this.zoneLeast = Arrays.stream(size).map(n -> Math.min(n, top - 1)).toArray();
    }

    private static int ownersAtLevel(int[] size, int level) {
        return Arrays.stream(size).map(n -> Math.min(n, level)).sum();
    }

    int partitions() {
        return partitions;
    }

    /** Returns how many owners a partition has: N, or the number of members if that is lower. */
    int width() {
        return width;
    }

    int nodes() {
        return weight.length;
    }

    int zones() {
        return zoneLeast.length;
    }

    int weight(int node) {
        return weight[node];
    }

    int zoneOf(int node) {
        return zoneOf[node];
    }

    int zoneLeast(int zone) {
        return zoneLeast[zone];
    }

    int zoneMost(int zone) {
        return zoneMost[zone];
    }

    NodeId id(int node) {
        return ids.get(node);
    }

    /** Returns the owners of {@code ring} as indexes, -1 for those that are not members any more. */
    int[][] indexes(Ring ring) {
        TreeMap<NodeId, Integer> index = new TreeMap<>();
        for (NodeId id : ids) {
            index.put(id, index.size());
        }
        int[][] owners = new int[partitions][];
        for (int p = 0; p < partitions; p++) {
            owners[p] = ring.owners(p).stream()
                    .mapToInt(id -> index.getOrDefault(id, -1))
                    .toArray();
        }
        return owners;
    }

    /** Returns how many places each node has in {@code owners}. Entries below 0 belong to no node. */
    int[] count(int[][] owners) {
        int[] count = new int[nodes()];
        for (int[] list : owners) {
            for (int node : list) {
                if (node >= 0) {
                    count[node]++;
                }
            }
        }
        return count;
    }

    /** Shuffles each list of {@code owners}, in a way that depends only on the partition and the names of the nodes. */
    void shuffle(int[][] owners) {
        for (int p = 0; p < partitions; p++) {
            int partition = p;
            owners[p] = Arrays.stream(owners[p])
                    .boxed()
                    .sorted((a, b) -> Long.compare(pseudoRandom(a, partition), pseudoRandom(b, partition)))
                    .mapToInt(Integer::intValue)
                    .toArray();
        }
    }

    /**
     * Returns the lists of {@code owners} in an order that keeps each remaining owner at its place in {@code current}.
     * New owners take the places that are left. The flow returns them by id, and requests prefer the first owner, which
     * should not change without need.
     */
    int[][] keepOrderOf(int[][] current, int[][] owners) {
        int[][] ordered = new int[partitions][];
        for (int p = 0; p < partitions; p++) {
            int[] list = new int[owners[p].length];
            Arrays.fill(list, -1);
            List<Integer> newOwners = new ArrayList<>();
            for (int node : owners[p]) {
                int place = indexIn(current[p], node);
                // If N was lowered, an owner's old position may be gone, and it takes a free one like a new owner.
                if (place >= 0 && place < list.length) {
                    list[place] = node;
                } else {
                    newOwners.add(node);
                }
            }
            int next = 0;
            for (int i = 0; i < list.length; i++) {
                list[i] = list[i] < 0 ? newOwners.get(next++) : list[i];
            }
            ordered[p] = list;
        }
        return ordered;
    }

    static int indexIn(int[] list, int node) {
        for (int i = 0; i < list.length; i++) {
            if (list[i] == node) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Returns 64 bits that look random and depend only on the node's name and the partition (the finaliser of
     * SplitMix64).
     */
    long pseudoRandom(int node, int partition) {
        return RingHash.mix(RingHash.mix(ids.get(node).name().hashCode()) + partition);
    }
}
