package dev.gramme.model.ring;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The rings that one node uses at one moment. Usually that is only the settled ring. During a transition there is also
 * the {@linkplain Proposal proposed} ring, and this node's {@link Phase} on the way to it. Immutable.
 *
 * <p>During a transition a write needs W owners of both rings. A read asks the settled owners until
 * {@link Phase#READY}, and the new owners from then on. Both kinds of reads find what writes in both phases have
 * stored, so no acknowledged write is unreadable at any moment.
 *
 * <p>A member is <em>excluded</em> if an operator has declared it permanently gone, or if it is being evicted, so
 * that nobody waits for it.
 *
 * @param epoch counts the topologies that this node has used since its start, so that each of the node's data loops can
 *     report which one it has switched to
 * @param proposal null outside a transition, also after a proposal was withdrawn
 * @param phase this node's phase in the transition; null if there is none
 * @param transferring whether all members that the proposal needs are prepared, so that this node may fetch the
 *     partitions that it {@linkplain #receives receives}
 * @param received those of them that it has copied already; must not be modified
 * @param isPhaseForgotten whether this node adopted the proposal with an empty disk, and may have been further before
 */
public record Topology(
        long epoch,
        Ring settled,
        @Nullable Proposal proposal,
        @Nullable Phase phase,
        boolean transferring,
        BitSet received,
        boolean isPhaseForgotten) {
    /** Returns the proposed ring; null outside a transition. */
    public @Nullable Ring target() {
        return proposal == null ? null : proposal.target();
    }

    /** Returns the ring whose owners reads ask. */
    public Ring readRing() {
        Ring target = target();
        return target != null && phase == Phase.READY ? target : settled;
    }

    /** Returns the proposed ring during a transition, otherwise the settled one. */
    public Ring latest() {
        Ring target = target();
        return target == null ? settled : target;
    }

    /** Whether a transition is restoring the replicas of an excluded member. */
    public boolean restoresReplicas() {
        return proposal != null && !proposal.excluded().isEmpty();
    }

    /** Returns N, or during a change of N the lower one. */
    public int fewestReplicas() {
        return Math.min(settled.replicas(), latest().replicas());
    }

    /** Returns N, or during a change of N the higher one. */
    public int mostReplicas() {
        return Math.max(settled.replicas(), latest().replicas());
    }

    /**
     * Whether the transition moves the partition, and may have ended at other nodes already. That is possible once this
     * node is in the last phase, {@link Phase#READY}, or may have been before it lost its disk. Writes may then reach
     * the new owners alone, so the old ones can no longer vouch for the partition.
     */
    public boolean mayHaveMoved(int partition) {
        return (phase == Phase.READY || isPhaseForgotten) && quorums(partition).size() > 1;
    }

    /** Whether {@code node} owns the partition in either ring. */
    public boolean owns(NodeId node, int partition) {
        Ring target = target();
        return settled.owns(node, partition) || (target != null && target.owns(node, partition));
    }

    /** Whether {@code node} owns the partition in both rings. */
    public boolean keeps(NodeId node, int partition) {
        return settled.owns(node, partition) && latest().owns(node, partition);
    }

    /** Whether {@code node} owns the partition in the proposed ring only. */
    public boolean gains(NodeId node, int partition) {
        return latest().owns(node, partition) && !settled.owns(node, partition);
    }

    /**
     * Whether the transition leaves the partition with fewer owners, takes several owners from a zone that keeps some,
     * or gives an owner another zone. A majority of the old owners, or of those in one zone, may then be a minority of
     * the new ones: four of six can become one of three.
     */
    public boolean regroups(int partition) {
        Ring target = target();
        return target != null && RingDiff.regroups(settled, target, partition);
    }

    /**
     * Whether the transition takes the partition from a majority of its owners. Those that leave can then answer a read
     * alone, and miss a write that has reached only new owners so far.
     */
    public boolean losesMostOwners(int partition) {
        Ring target = target();
        return target != null
                && settled.owners(partition).stream()
                                .filter(owner -> !target.owns(owner, partition))
                                .count()
                        >= settled.majority();
    }

    /**
     * Whether {@code node} must copy the partition before it is {@link Phase#RECEIVED}: it gains the partition, or
     * stays in a set of owners that {@linkplain #regroups regroups}.
     */
    public boolean receives(NodeId node, int partition) {
        return latest().owns(node, partition) && (!settled.owns(node, partition) || regroups(partition));
    }

    /**
     * Whether {@code node}, whose topology this is, may answer for the partition to a node that reads by the ring with
     * this {@code version}. It must own the partition in that very ring and hold all that its owners do.
     *
     * <p>The phases of two members are never more than one apart. A member that was removed by force in the meantime
     * may be further behind, and does not know it.
     */
    public boolean mayAnswerFor(NodeId node, int partition, long version) {
        Ring target = target();
        if (target != null && version == target.version()) {
            // A node reads by the proposed ring only when it is READY, so this one should be at least LOCKED. If it is
            // not, the others have gone on without it, and it may lack data.
            return phase != null && phase.isAtLeast(Phase.LOCKED) && target.owns(node, partition);
        }
        return version == settled.version() && settled.owns(node, partition);
    }

    /** Returns the owners in either ring, those of the settled one first. */
    public List<NodeId> owners(int partition) {
        Ring target = target();
        if (target == null) {
            return settled.owners(partition);
        }
        List<NodeId> owners = new ArrayList<>(settled.owners(partition));
        for (NodeId owner : target.owners(partition)) {
            if (!owners.contains(owner)) {
                owners.add(owner);
            }
        }
        return owners;
    }

    /**
     * Returns the sets of owners of which a write needs a quorum each. There is one set unless a transition moves this
     * partition.
     */
    public List<List<NodeId>> quorums(int partition) {
        Ring target = target();
        List<NodeId> before = settled.owners(partition);
        if (target == null || target.owners(partition).equals(before)) {
            return List.of(before);
        }
        return List.of(before, target.owners(partition));
    }

    /**
     * Returns the owners from which {@code node} copies {@code partition}: the owner whose place it takes, or all
     * other remaining owners if that one is excluded or the set of owners regroups.
     *
     * <p>A new owner takes the place of one former owner, so whatever any W owners hold, the W owners in the same
     * places hold afterwards. If places disappear, every owner gets all that any of them held. The list is empty if
     * the node does not {@linkplain #receives receive} the partition, or if no other node is left that held it.
     */
    public List<NodeId> sources(int partition, NodeId node) {
        Ring target = target();
        if (target == null || proposal == null || !receives(node, partition)) {
            return List.of();
        }
        NodeId predecessor = regroups(partition) ? null : predecessor(partition, node, target);
        if (predecessor != null && !proposal.excluded().contains(predecessor)) {
            return List.of(predecessor);
        }
        return remainingOwners(partition, node);
    }

    /** Returns the settled owners of the partition, other than {@code self}, that the transition does not exclude. */
    public List<NodeId> remainingOwners(int partition, NodeId self) {
        List<NodeId> remainingOwners = new ArrayList<>(settled.owners(partition));
        remainingOwners.remove(self);
        if (proposal != null) {
            remainingOwners.removeAll(proposal.excluded());
        }
        return remainingOwners;
    }

    /**
     * Returns the owners from which {@code joiningNode} copies {@code partition} if its only source can't read its
     * replica: all other settled owners together. The list is empty if they are its sources already, or if one of them
     * is excluded, because nobody knows what only the two lost ones held.
     *
     * <p>A write that W of the old owners acknowledged, with W of 2 or more, is also on one of the others. So the new
     * owner gets it, takes the place of the owner that can't read, and W of the new owners hold the write. A write with
     * W = 1 that only the broken owner had is lost with its file, now or when that file is rebuilt from the same
     * owners.
     */
    public List<NodeId> otherSources(int partition, NodeId joiningNode) {
        List<NodeId> sources = sources(partition, joiningNode);
        if (sources.size() != 1
                || (proposal != null && proposal.excluded().stream().anyMatch(n -> settled.owns(n, partition)))) {
            return List.of();
        }
        List<NodeId> others = remainingOwners(partition, joiningNode);
        others.removeAll(sources);
        return others;
    }

    /**
     * Returns the nodes that inherit what {@code leaver} holds of {@code partition}: the one that takes its place, or
     * all new owners if their set regroups. Empty if it stays an owner.
     */
    public List<NodeId> successors(int partition, NodeId leaver) {
        Ring target = target();
        if (target == null || target.owns(leaver, partition) || !settled.owns(leaver, partition)) {
            return List.of();
        }
        if (regroups(partition)) {
            return target.owners(partition);
        }
        return target.owners(partition).stream()
                .filter(node -> gains(node, partition) && leaver.equals(predecessor(partition, node, target)))
                .toList();
    }

    /** Returns the former owner whose place a new owner takes: the i-th new owner replaces the i-th one that leaves. */
    private @Nullable NodeId predecessor(int partition, NodeId joiningNode, Ring target) {
        int place = 0;
        for (NodeId owner : target.owners(partition)) {
            if (owner.equals(joiningNode)) {
                break;
            }
            place += settled.owns(owner, partition) ? 0 : 1;
        }
        for (NodeId owner : settled.owners(partition)) {
            if (!target.owns(owner, partition) && place-- == 0) {
                return owner;
            }
        }
        return null;
    }

    /** Returns the members of both rings in order of id. */
    public SortedSet<NodeId> members() {
        if (proposal == null) {
            return settled.memberIds();
        }
        SortedSet<NodeId> members = new TreeSet<>(settled.memberIds());
        members.addAll(latest().memberIds());
        return Collections.unmodifiableSortedSet(members);
    }

    /**
     * Whether a transition is in progress, and {@code node} is a member of either ring. Other nodes may not even hear
     * of the transition, so it relies on nothing that they hold.
     */
    public boolean isInTransition(NodeId node) {
        return target() != null && members().contains(node);
    }

    /** Returns the member that either ring calls evicted; null if there is none. */
    public @Nullable NodeId evicted() {
        return settled.evicted() instanceof NodeId evicted ? evicted : latest().evicted();
    }

    /**
     * Whether the transition evicts an owner of the partition, whose replica is out of reach but not lost. It may have
     * the only copy of a write, so a rebuild of the partition waits for it too.
     */
    public boolean evictsOwnerOf(int partition) {
        return latest().evicted() instanceof NodeId evicted && settled.owns(evicted, partition);
    }

    /** Returns the nodes that the cluster must not forget, in order of id. */
    public SortedSet<NodeId> membersAndEvicted() {
        // A member that only the proposed ring evicts is still in the settled one.
        if (!(settled.evicted() instanceof NodeId evicted)) {
            return members();
        }
        SortedSet<NodeId> all = new TreeSet<>(members());
        all.add(evicted);
        return Collections.unmodifiableSortedSet(all);
    }

    /** Returns the members that each phase waits for. */
    public SortedSet<NodeId> requiredMembers() {
        if (proposal == null) {
            return members();
        }
        SortedSet<NodeId> requiredMembers = new TreeSet<>(members());
        requiredMembers.removeAll(proposal.excluded());
        return Collections.unmodifiableSortedSet(requiredMembers);
    }

    /**
     * Whether {@code node} may take clients' requests, and whether other nodes accept its messages: it is a member of
     * either ring, and not excluded.
     */
    public boolean serves(NodeId node) {
        boolean member =
                settled.members().containsKey(node) || latest().members().containsKey(node);
        return member && (proposal == null || !proposal.excluded().contains(node));
    }
}
