package dev.gramme.model.ring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The hash ring as a table: for each of the Q partitions, its N owners in order of preference (DeCandia et al. 2007,
 * 6.2, strategy 3). {@link #partitionOf} finds a key's partition, and {@link #owners(int)} the nodes that store it.
 *
 * <p>A ring is immutable, and says nothing about which nodes are up; {@link ClusterView} adds that. When the members
 * change, {@link dev.gramme.model.ring.claim.Claim} computes the next version.
 */
public final class Ring {
    public static final int MAX_PARTITIONS = 65_536;
    public static final int MAX_MEMBERS = 1_000;
    public static final int MAX_REPLICAS = 16;

    private final long version;
    private final int replicas;
    private final SortedMap<NodeId, RingMember> members;
    private final SortedSet<NodeId> memberIds;
    private final List<List<NodeId>> owners;
    private final SortedMap<NodeId, Integer> ownedPartitions = new TreeMap<>();
    private final @Nullable Eviction eviction;
    private final long hash;

    /**
     * @param version counts the changes of the cluster's ring, from 1
     * @param replicas N, the same for the whole cluster
     * @param members by id
     * @param owners Q lists of min(N, members) different ids, the most preferred first
     * @throws IllegalArgumentException if an owner is not a member, or appears twice in one list
     */
    public Ring(long version, int replicas, SortedMap<NodeId, RingMember> members, List<List<NodeId>> owners) {
        this(version, replicas, members, owners, /* eviction= */ null);
    }

    private Ring(
            long version,
            int replicas,
            SortedMap<NodeId, RingMember> members,
            List<List<NodeId>> owners,
            @Nullable Eviction eviction) {
        this.eviction = eviction;
        this.version = version;
        this.replicas = replicas;
        TreeMap<NodeId, RingMember> byId = new TreeMap<>(members);
        this.members = Collections.unmodifiableSortedMap(byId);
        this.memberIds = Collections.unmodifiableSortedSet(byId.navigableKeySet());
        Map<NodeId, Integer> indexes = new HashMap<>();
        for (NodeId member : members.keySet()) {
            indexes.put(member, indexes.size());
        }
        int[] counted = new int[indexes.size()];
        // The last partition, counted from 1, in which each member was found as an owner.
        int[] last = new int[indexes.size()];
        List<List<NodeId>> copy = new ArrayList<>(owners.size());
        // Partitions with the same owners share one list, which then stays in the CPU's cache.
        Map<List<NodeId>, List<NodeId>> shared = new HashMap<>();
        for (List<NodeId> list : owners) {
            copy.add(shared.computeIfAbsent(List.copyOf(list), first -> first));
            for (NodeId owner : list) {
                Integer index = indexes.get(owner);
                if (index == null) {
                    throw new IllegalArgumentException(
                            "owner " + owner + " of partition " + (copy.size() - 1) + " is not a member");
                }
                if (last[index] == copy.size()) {
                    throw new IllegalArgumentException(
                            "owner " + owner + " appears twice in partition " + (copy.size() - 1));
                }
                last[index] = copy.size();
                counted[index]++;
            }
        }
        for (NodeId member : members.keySet()) {
            ownedPartitions.put(member, counted[ownedPartitions.size()]);
        }
        this.owners = Collections.unmodifiableList(copy);
        this.hash = RingHash.of(this);
    }

    /** Returns the ring of a node that knows none yet: version 0, without members and owners. */
    public static Ring empty(int partitions, int replicas) {
        return new Ring(/* version= */ 0, replicas, new TreeMap<>(), Collections.nCopies(partitions, List.of()));
    }

    public long version() {
        return version;
    }

    /** Returns N. A partition has fewer owners while there are fewer members. */
    public int replicas() {
        return replicas;
    }

    /** Returns how many owners each partition has. Count owners from this, and not from N. */
    public int ownersPerPartition() {
        return Math.min(replicas, members.size());
    }

    /** Returns the smallest majority of a partition's owners. */
    public int majority() {
        return majorityOf(ownersPerPartition());
    }

    public static int majorityOf(int owners) {
        return owners / 2 + 1;
    }

    /** By id; unmodifiable. */
    public SortedMap<NodeId, RingMember> members() {
        return members;
    }

    /** The keys of {@link #members}; unmodifiable. */
    public SortedSet<NodeId> memberIds() {
        return memberIds;
    }

    /** Returns one list for each partition; unmodifiable. */
    public List<List<NodeId>> owners() {
        return owners;
    }

    public @Nullable Eviction eviction() {
        return eviction;
    }

    /** Returns the evicted member, which is not among the {@link #members}; null if there is none. */
    public @Nullable NodeId evicted() {
        return eviction == null ? null : eviction.member().id();
    }

    public boolean isEvicted(NodeId node) {
        return node.equals(evicted());
    }

    /** Returns the evicted member if it owned this partition; otherwise null. */
    public @Nullable NodeId evictedOwner(int partition) {
        return eviction != null && eviction.partitions().get(partition) ? evicted() : null;
    }

    /** Whether the node is a member, or is evicted. */
    public boolean lists(NodeId node) {
        return members.containsKey(node) || isEvicted(node);
    }

    public Ring withEviction(@Nullable Eviction other) {
        return Objects.equals(other, eviction) ? this : new Ring(version, replicas, members, owners, other);
    }

    /** Whether this is the first ring of a cluster that one node has founded alone. */
    public boolean isOfLoneFounder() {
        return version == 1 && members.size() == 1;
    }

    /** Returns Q, the number of partitions. */
    public int partitions() {
        return owners.size();
    }

    public int partitionOf(Key key) {
        return key.token().partition(partitions());
    }

    public List<NodeId> owners(int partition) {
        return owners.get(partition);
    }

    public boolean owns(NodeId node, int partition) {
        return owners.get(partition).contains(node);
    }

    /** Returns the number of partitions that {@code node} owns; 0 if it is not a member. */
    public int ownedPartitions(NodeId node) {
        return ownedPartitions.getOrDefault(node, 0);
    }

    /** Returns the zone of a member; {@link RingMember#UNKNOWN_ZONE} for any other node. */
    public String zoneOf(NodeId node) {
        RingMember member = members.get(node);
        return member == null ? RingMember.UNKNOWN_ZONE : member.zone();
    }

    /** Returns the owners of the partition that are in {@code zone}. */
    public List<NodeId> ownersIn(String zone, int partition) {
        return owners(partition).stream()
                .filter(owner -> zoneOf(owner).equals(zone))
                .toList();
    }

    /** Returns the fewest owners that any partition has in {@code zone}. */
    public int fewestOwnersIn(String zone) {
        return IntStream.range(0, partitions())
                .map(partition -> ownersIn(zone, partition).size())
                .min()
                .orElse(0);
    }

    /** A fingerprint of the whole ring, the same on every node. It tells two rings of the same version apart. */
    public long hash() {
        return hash;
    }

    /**
     * Returns the lineage of a cluster that begins with this ring. Its nodes keep the number through all later rings,
     * and another cluster hardly ever has the same. Nodes that start with the same list of members compute the same
     * number. It is never 0, which means "not known".
     */
    public long lineageIfFirst() {
        return hash == 0 ? 1 : hash;
    }

    /**
     * Returns all members in order of preference for {@code partition}: its owners, then the others in the order in
     * which they own the next partitions clockwise (DeCandia et al. 2007, 4.3), then members that own nothing, by id.
     */
    public List<NodeId> walk(int partition) {
        // The insertion order is the result. A list with membership tests would take quadratic time in the members.
        LinkedHashSet<NodeId> order = new LinkedHashSet<>(owners.get(partition));
        for (int step = 1; step < partitions() && order.size() < members.size(); step++) {
            order.addAll(owners.get((partition + step) % partitions()));
        }
        order.addAll(members.keySet());
        return List.copyOf(order);
    }

    @Override
    public boolean equals(Object other) {
        if (other == this) {
            return true;
        }
        return other instanceof Ring ring
                && hash == ring.hash
                && version == ring.version
                && replicas == ring.replicas
                && members.equals(ring.members)
                && Objects.equals(eviction, ring.eviction)
                && owners.equals(ring.owners);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(hash);
    }

    @Override
    public String toString() {
        return "Ring[version=" + version + ", replicas=" + replicas + ", members=" + members.keySet() + ", partitions="
                + partitions() + (eviction == null ? "" : ", evicted=" + evicted()) + "]";
    }
}
