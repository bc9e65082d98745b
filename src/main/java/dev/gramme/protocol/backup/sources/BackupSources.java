package dev.gramme.protocol.backup.sources;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.backup.ReplicaCondition;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The nodes that a backup may read, and the rings by which it is judged. The node that the user has named defines the
 * cluster. Another one is a source only if it has the same cluster id and uses the same ring. Immutable.
 */
public final class BackupSources {
    private final Ring settled;
    /** Several if operators have committed different changes during a network partition. */
    private final Set<Ring> proposed = new LinkedHashSet<>();

    private final SortedMap<NodeId, MemberReport> accepted = new TreeMap<>();
    private final SortedMap<NodeId, String> refused = new TreeMap<>();
    private final SortedSet<NodeId> absent = new TreeSet<>();
    private final boolean isOfOneNode;
    /**
     * Whether a member has a later ring than the named node knows. That ring may have removed the named node by force.
     */
    private final boolean hasLaterRing;

    /** @param answering all nodes that have answered, including the named one */
    public static BackupSources ofCluster(MemberReport named, Collection<MemberReport> answering) {
        return new BackupSources(named, answering, /* isOfOneNode= */ false);
    }

    /** For a backup that only promises to have what this node holds. */
    public static BackupSources ofNode(MemberReport node) {
        return new BackupSources(node, List.of(node), /* isOfOneNode= */ true);
    }

    private BackupSources(MemberReport named, Collection<MemberReport> answering, boolean isOfOneNode) {
        this.isOfOneNode = isOfOneNode;
        List<Ring> rings = answering.stream()
                .filter(node -> node.clusterId().equals(named.clusterId()))
                .map(MemberReport::settled)
                .toList();
        // The named node may still be in a ring change that has ended at another member. Writes may then go to the new
        // owners alone, so the new ring is the one that counts.
        this.settled = named.target() instanceof Ring target && rings.contains(target) ? target : named.settled();
        this.hasLaterRing = rings.stream().anyMatch(ring -> ring.version() > settled.version());
        answering.forEach(node -> admit(node, named));
        if (!isOfOneNode) {
            absent.addAll(settled.memberIds());
            Optional.ofNullable(settled.evicted()).ifPresent(absent::add);
            proposed.forEach(ring -> absent.addAll(ring.memberIds()));
            absent.removeAll(accepted.keySet());
        }
    }

    private void admit(MemberReport node, MemberReport named) {
        if (!node.clusterId().equals(named.clusterId())) {
            refused.put(node.id(), "it does not have the cluster id of " + named.id());
        } else if (!node.uses(settled)) {
            refused.put(node.id(), "it uses another ring than " + named.id());
        } else {
            accepted.put(node.id(), node);
            if (node.target() instanceof Ring target && !target.equals(settled)) {
                proposed.add(target);
            }
        }
    }

    public Ring ring() {
        return settled;
    }

    public boolean isRingChanging() {
        return !proposed.isEmpty();
    }

    /** Returns the nodes whose catalogues, hints and replicas belong in the backup. */
    public Set<NodeId> members() {
        return Collections.unmodifiableSet(accepted.keySet());
    }

    /** Returns the nodes that have answered but must not be read, each with the reason. */
    public SortedMap<NodeId, String> refused() {
        return Collections.unmodifiableSortedMap(refused);
    }

    /** Returns the members of the rings, also an evicted one, that have not answered, or were refused. */
    public SortedSet<NodeId> absent() {
        return Collections.unmodifiableSortedSet(absent);
    }

    /**
     * Returns the known nodes outside the ring that can't be read, which a backup warns about. One that has left, or
     * whose join was cancelled or superseded, may still hold the only copy of a sloppy write.
     *
     * @param silent the known nodes that have not answered
     */
    public List<NodeId> unreadOutsiders(Collection<NodeId> silent) {
        return Stream.concat(silent.stream(), refused.keySet().stream())
                .filter(node -> !absent.contains(node))
                .toList();
    }

    boolean isOfOneNode() {
        return isOfOneNode;
    }

    /**
     * Includes a former owner that has not seen the end of the change yet. Some of its hints hold no state and only
     * refer to its replica, so the backup gets those writes only by reading that.
     */
    List<NodeId> owners(int partition) {
        return accepted.values().stream()
                .filter(node ->
                        settled.owns(node.id(), partition) || node.settled().owns(node.id(), partition))
                .map(MemberReport::id)
                .toList();
    }

    List<NodeId> proposedOwners(int partition) {
        return proposed.stream()
                .flatMap(ring -> ring.owners(partition).stream())
                .filter(accepted::containsKey)
                .toList();
    }

    /** Returns the members that do not own the partition, but may hold the only copy of a write to it. */
    List<NodeId> handingOff(int partition) {
        return accepted.values().stream()
                .filter(node -> node.handsOff().contains(partition))
                .map(MemberReport::id)
                .toList();
    }

    /**
     * Whether these replicas overlap every majority of the partition's owners. Half of them are enough, unless some
     * member has a later ring. The named node's half may then have been removed by force and have missed all writes
     * since, so it takes a majority. In a proposed ring, a replica that is still being filled counts too: it has the
     * writes that it has acknowledged, and the earlier ones come from the settled ring.
     */
    boolean areEnough(int partition, Map<NodeId, ReplicaCondition> conditions) {
        return count(settled, partition, conditions, ReplicaCondition.INTACT)
                        >= (hasLaterRing ? settled.majority() : half(settled))
                && proposed.stream()
                        .allMatch(ring -> count(ring, partition, conditions, ReplicaCondition.RECEIVING) >= half(ring));
    }

    boolean areMajority(int partition, Map<NodeId, ReplicaCondition> conditions) {
        return count(settled, partition, conditions, ReplicaCondition.INTACT) >= settled.majority();
    }

    private static int half(Ring ring) {
        return Math.max(1, Math.ceilDiv(ring.ownersPerPartition(), 2));
    }

    /** Counts the owners whose replicas are in the condition {@code worst} or a better one. */
    private static long count(
            Ring ring, int partition, Map<NodeId, ReplicaCondition> conditions, ReplicaCondition worst) {
        return ring.owners(partition).stream()
                .filter(owner ->
                        conditions.get(owner) instanceof ReplicaCondition condition && condition.compareTo(worst) <= 0)
                .count();
    }
}
