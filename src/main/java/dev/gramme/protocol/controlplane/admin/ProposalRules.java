package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.RemovalAdvice;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node knows enough to make a proposal, which outbids any change in progress. A cancellation is
 * a proposal too.
 *
 * @param current the proposal that this node uses, perhaps a withdrawal; null if there is none
 * @param descriptors of the nodes that this process has heard of
 */
record ProposalRules(
        NodeId self,
        Topology topology,
        @Nullable Proposal current,
        SortedMap<NodeId, MemberDescriptor> descriptors,
        Predicate<NodeId> isDown) {

    /** @param excluded the members that the new proposal declares gone */
    Optional<Rejection> rejection(Set<NodeId> excluded) {
        List<NodeId> others = topology.settled().memberIds().stream()
                .filter(member -> !member.equals(self) && topology.serves(member) && !excluded.contains(member))
                .toList();
        if (others.isEmpty()) {
            return Optional.empty();
        }
        // This node is joining a single one. If that has lost its disk, the change holds the last copies of its writes.
        if (topology.settled().members().size() == 1) {
            NodeId sole = others.getFirst();
            return Rejection.of("only " + sole + " can cancel or replace this change, because no other node can tell"
                    + " that it still has its data: ask " + sole + RemovalAdvice.after(sole, topology, isDown));
        }
        // This node may be on a snapshot, and have forgotten its lock. If any member reads from the new owners, all
        // have locked the change, so one witness is enough.
        if (others.stream().noneMatch(descriptors::containsKey)) {
            return Rejection.of(self + " has not heard from another member since it started, and may have missed a"
                    + " change of the ring: start one of " + others + ", or ask there");
        }
        return others.stream()
                .filter(member -> !isDown.test(member) && hasLockedUnknownChange(member))
                .findFirst()
                .flatMap(member -> Rejection.of(member + " has locked a change that " + self
                        + " does not know yet: see `gramme cluster status`, and try again"));
    }

    private boolean hasLockedUnknownChange(NodeId member) {
        TransitionProgress progress =
                descriptors.get(member) instanceof MemberDescriptor known ? known.progress() : TransitionProgress.NONE;
        return progress.settled() == topology.settled().version()
                && progress.phase() instanceof Phase phase
                && phase.isAtLeast(Phase.LOCKED)
                && progress.proposal() instanceof Proposal.Id locked
                && (current == null || locked.hasHigherNumber(current.id()));
    }
}
