package dev.gramme.protocol.controlplane;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides whether this node may trust its ring to be the cluster's current one. Until then it coordinates no strict
 * requests, because it might ask former owners. A member <em>confirms</em> the ring by sending gossip with the same
 * hash of it.
 *
 * <p>A node that was down may have been removed by force, and others with it. They come back with the ring from before,
 * and can confirm it only to each other. So a majority of that ring's members, this node included, must have used the
 * same ring since this node started. The next ring was made by all members that were not removed. If these were a
 * majority, any other majority contains one of them, and that one has the next ring.
 *
 * <p>A node that has heard from a majority once goes on with strict requests when it is cut off later. Otherwise the
 * last node of two could not even read with R = 1.
 */
final class RingConfirmation {
    /** The wait after a start before members are asked. In a small cluster, all have sent a message by then anyway. */
    private static final long TIMEOUT_NANOS = 200_000_000L;

    private static final long INTERVAL_NANOS = 1_000_000_000L;
    private static final int ASKED_AT_ONCE = 64;

    private final NodeId self;
    /** The nodes that have used the same ring as this node at any time since it started. */
    private final SortedSet<NodeId> sameRing = new TreeSet<>();
    /** Stays true once it is set, as does {@link #siteHeard}. */
    private boolean majorityHeard;

    private boolean siteHeard;
    private boolean started;
    private long nextQuestionNanos;

    RingConfirmation(NodeId self) {
        this.self = self;
    }

    /** Notes that {@code node} has just used the same ring as this node. */
    void usesSameRing(NodeId node) {
        sameRing.add(node);
    }

    /** @param descriptors what the members say of themselves */
    boolean isCurrent(Topology topology, Collection<MemberDescriptor> descriptors) {
        return !isOutdated(topology, descriptors)
                && isConfirmed(topology.settled().memberIds());
    }

    /**
     * Whether a majority of the members in this node's site has confirmed the ring. If a whole site was removed by
     * force, its members can still confirm each other, because they can't tell that from a cut link.
     */
    boolean isCurrentInSite(Topology topology, Collection<MemberDescriptor> descriptors, Sites sites) {
        if (sites.areApart() && !siteHeard) {
            List<NodeId> near = sites.near(List.copyOf(topology.settled().memberIds()));
            siteHeard = 2 * silent(near).size() < near.size();
        }
        return siteHeard && !isOutdated(topology, descriptors);
    }

    /**
     * Whether another member has completed the change to a later ring than the one by which this node reads. The
     * settled ring would be the wrong measure: at the end of each change, some members settle the next ring before this
     * node, which already reads from its owners.
     */
    private boolean isOutdated(Topology topology, Collection<MemberDescriptor> descriptors) {
        long readVersion = topology.readRing().version();
        return descriptors.stream()
                .anyMatch(descriptor -> descriptor.progress().settled() > readVersion
                        && !descriptor.id().equals(self)
                        && topology.members().contains(descriptor.id()));
    }

    private boolean isConfirmed(Collection<NodeId> members) {
        // This runs after each event, so the members are searched only once enough nodes have confirmed the ring. That
        // number alone does not decide, because it includes nodes outside the ring.
        if (members.size() > 1 && !majorityHeard && 2 * (sameRing.size() + 1) > members.size()) {
            majorityHeard = 2 * silent(members).size() < members.size();
        }
        return members.size() <= 1 || majorityHeard;
    }

    /** The other members that have not confirmed the ring yet. */
    private List<NodeId> silent(Collection<NodeId> members) {
        return members.stream()
                .filter(id -> !id.equals(self) && !sameRing.contains(id))
                .toList();
    }

    /**
     * Returns the members to contact now, so that strict requests need not wait until a majority of a large cluster has
     * sent a message by chance. Empty most of the time.
     */
    List<NodeId> membersToAsk(Collection<NodeId> members, long nowNanos) {
        if (!started) {
            started = true;
            nextQuestionNanos = nowNanos + TIMEOUT_NANOS;
        }
        if (isConfirmed(members) || nowNanos < nextQuestionNanos) {
            return List.of();
        }
        nextQuestionNanos = nowNanos + INTERVAL_NANOS;
        List<NodeId> silent = silent(members);
        return silent.subList(0, Math.min(ASKED_AT_ONCE, silent.size()));
    }
}
