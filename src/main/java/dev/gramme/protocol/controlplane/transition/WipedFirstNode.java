package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Recognises that this node was the first node of a running cluster before its disk was replaced.
 *
 * <p>A node that is configured alone and finds its disk empty starts a cluster. If it was wiped while others were
 * joining, they still use the same first ring. Then only the transition in progress shows that this node had a part in
 * it. If that went unnoticed, the joining nodes would copy its empty partitions as complete. If the others had joined
 * already, their ring shows it ({@link RingAdoption}).
 */
public final class WipedFirstNode {
    private final NodeId self;
    /** This node has started a cluster and has heard of no other node since. */
    private boolean isAlone;
    /**
     * Nodes that had a ring before this node told anybody of the one that it started. They can't have got it from this
     * process, so they had it from this node before the wipe.
     */
    private final SortedSet<NodeId> earlierMembers = new TreeSet<>();

    /** The lineages that this node's first ring has with each possible N; empty until they are needed. */
    private List<Long> possibleLineages = List.of();

    public WipedFirstNode(NodeId self) {
        this.self = self;
    }

    /** This node has started a cluster and remembers no earlier one. */
    public void clusterStarted() {
        isAlone = true;
    }

    /** Must be called with all known members before this node answers the next message. */
    public void membersChanged(SortedMap<NodeId, MemberDescriptor> descriptors) {
        if (!isAlone) {
            return;
        }
        for (MemberDescriptor descriptor : descriptors.values()) {
            if (!descriptor.id().equals(self)) {
                isAlone = false;
                if (descriptor.progress().settled() > 0) {
                    earlierMembers.add(descriptor.id());
                }
            }
        }
    }

    /**
     * Whether this node took part in a transition that it does not remember. That is so if the node itself proposed it;
     * if a member is further than any can be before all are PREPARED; or if one of the joining nodes knew the ring
     * before this node published it.
     */
    public boolean tookPartIn(Proposal inProgress, SortedMap<NodeId, MemberDescriptor> descriptors) {
        return !inProgress.isWithdrawal()
                && !inProgress.excluded().contains(self)
                && (inProgress.proposer().equals(self)
                        || includesEarlierMember(inProgress)
                        || descriptors.values().stream().anyMatch(descriptor -> isAhead(descriptor, inProgress)));
    }

    /**
     * Whether {@code mine} differs from the first ring of their cluster only in N. For example, a cluster began with N
     * = 1 and was changed to 3, and so was this node's {@code --replicas}. After a wipe, the node makes a first ring
     * with N = 3, which has another lineage although the cluster is the same.
     */
    public boolean isRefoundedWithLaterReplicas(Ring mine, Ring theirs, long theirLineage) {
        if (mine.version() != 1 || theirs.version() == 1 || theirLineage == 0 || !theirs.lists(self)) {
            return false;
        }
        if (possibleLineages.isEmpty()) {
            possibleLineages = IntStream.rangeClosed(1, Ring.MAX_REPLICAS)
                    .mapToObj(replicas -> Claim.first(
                            mine.partitions(), replicas, mine.members().values()))
                    .map(Ring::lineageIfFirst)
                    .toList();
        }
        return possibleLineages.contains(theirLineage);
    }

    private boolean includesEarlierMember(Proposal inProgress) {
        return inProgress.target() != null
                && earlierMembers.stream().anyMatch(inProgress.target().members()::containsKey);
    }

    /**
     * Whether another member has received partitions for this change, or for another with its number. Copying begins
     * only when all members are PREPARED, so this node must have been.
     */
    private boolean isAhead(MemberDescriptor descriptor, Proposal inProgress) {
        TransitionProgress progress = descriptor.progress();
        Proposal.Id theirs = progress.proposal();
        return !descriptor.id().equals(self)
                && progress.settled() == inProgress.base()
                && theirs != null
                && theirs.hasSameNumber(inProgress.id())
                && (progress.received() > 0
                        || (progress.phase() != null && progress.phase().isAtLeast(Phase.RECEIVED)));
    }
}
