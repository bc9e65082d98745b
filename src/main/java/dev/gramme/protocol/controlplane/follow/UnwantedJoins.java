package dev.gramme.protocol.controlplane.follow;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.message.cluster.PodStatus;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Withdraws a ring change that adds pods which the size no longer includes. They would have to leave again, and if one
 * has died, nothing restarts it, so the change would never end. Withdrawing loses nothing, because the old owners have
 * received every write.
 */
final class UnwantedJoins {

    private UnwantedJoins() {}

    /**
     * Empty if the change can't be withdrawn any more, or if an operator is removing members with it. A withdrawal
     * would cancel that forced removal too, and leave the dead members in the ring.
     */
    static List<NodeId> in(Situation situation) {
        Topology topology = situation.topology();
        Proposal proposal = topology.proposal();
        if (proposal == null || !proposal.excluded().isEmpty() || isLocked(proposal.id(), situation.cluster())) {

            return List.of();
        }
        return topology.latest().memberIds().stream()
                .filter(pod -> !topology.settled().lists(pod))
                .filter(pod -> situation.pods().isSurplus(pod, situation.size()))
                .toList();
    }

    private static boolean isLocked(Proposal.Id proposal, KnownCluster cluster) {
        return cluster.progress().stream()
                .anyMatch(progress -> proposal.equals(progress.proposal())
                        && progress.phase() instanceof Phase phase
                        && phase.isAtLeast(Phase.LOCKED));
    }

    /** Of the members that answer, the lowest acts, provided that the size is stable and the same for all. */
    static RingStep withdraw(List<NodeId> joining, Situation situation) {
        if (!situation.elapsed().isSizeStable()) {
            return RingStep.NONE;
        }
        SortedMap<NodeId, PodStatus> members = new TreeMap<>(PodSet.ORDER);
        members.putAll(situation.answers());
        members.keySet()
                .removeIf(node -> !situation.pods().contains(node)
                        || !situation.topology().settled().members().containsKey(node));
        if (!members.entrySet().stream().allMatch(each -> situation.agreesOnSize(each.getKey(), each.getValue()))) {
            return new RingStep.Blocked("not all members read the size " + situation.size() + ". Check their --follow");
        }
        return !members.isEmpty() && members.firstKey().equals(situation.self())
                ? new RingStep.Withdraw(new ClusterCommand.Withdraw(
                        Objects.requireNonNull(situation.topology().proposal()).id(),
                        "the size no longer includes " + joining,
                        joining))
                : RingStep.NONE;
    }
}
