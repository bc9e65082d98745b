package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.RemovalAdvice;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells operators which members a transition waits for, and what they can do. Nobody goes on until all have reached the
 * same phase, so the blockers are those in the lowest one, and those that are down.
 */
public final class TransitionBlockers {
    private TransitionBlockers() {}

    /** @param rival a competing proposal that would win, had this node not locked its own; null if there is none */
    public static List<String> lines(
            Topology topology,
            @Nullable Proposal rival,
            SortedMap<NodeId, TransitionProgress> progressOfAll,
            SortedMap<NodeId, Liveness> liveness) {
        List<String> lines = new ArrayList<>();
        Ring target = topology.target();
        Proposal proposal = topology.proposal();
        if (topology.settled().version() == 0) {
            lines.add("no ring is known here yet: waiting for a member of the cluster to answer");
        }
        if (target == null || proposal == null) {
            return lines;
        }
        if (rival != null) {
            lines.add("another change was committed at " + rival.proposer()
                    + "; this one is about to complete, unless one of its members has switched to the other");
        }
        int leastReached = topology.requiredMembers().stream()
                .mapToInt(node -> reached(progressOfAll.get(node), proposal))
                .min()
                .orElse(0);
        List<NodeId> slowest = topology.requiredMembers().stream()
                .filter(node -> reached(progressOfAll.get(node), proposal) == leastReached)
                .toList();
        for (NodeId node : slowest) {
            // If all others have gone on, even a proposer that waits on purpose is named, or no blocker would be shown.
            if (slowest.size() == 1 || !waitsOnPurpose(node, proposal, progressOfAll.get(node), liveness.get(node))) {
                lines.add(line(node, target.version(), leastReached, progressOfAll.get(node), liveness.get(node))
                        + wayOut(node, topology, liveness));
            }
        }
        // A member that is down may be ahead of the slowest, but they may be waiting for its data, or will wait for it.
        for (NodeId node : topology.requiredMembers()) {
            int reached = reached(progressOfAll.get(node), proposal);
            boolean isReady = reached == 1 + Phase.READY.ordinal();
            if (reached > leastReached && !isReady && isDown(node, liveness)) {
                lines.add(line(node, target.version(), reached, progressOfAll.get(node), liveness.get(node))
                        + wayOut(node, topology, liveness));
            }
        }
        return lines;
    }

    private static boolean isDown(NodeId node, SortedMap<NodeId, Liveness> liveness) {
        return liveness.getOrDefault(node, Liveness.DOWN).state() == Liveness.State.DOWN;
    }

    /**
     * Whether the node only seems slow. The proposer of an automatic change, one that no operator has committed, holds
     * back its phase RECEIVED until all others have their data, so that it can still withdraw the change. It is not
     * named as a blocker while they are copying.
     */
    private static boolean waitsOnPurpose(
            NodeId node, Proposal proposal, @Nullable TransitionProgress progress, @Nullable Liveness liveness) {
        return node.equals(proposal.proposer())
                && liveness != null
                && liveness.state() != Liveness.State.DOWN
                && progress != null
                && proposal.id().equals(progress.proposal())
                && progress.phase() == Phase.PREPARED
                && progress.received() == progress.gained();
    }

    private static String wayOut(NodeId node, Topology topology, SortedMap<NodeId, Liveness> liveness) {
        Predicate<NodeId> isDown = member -> isDown(member, liveness);
        boolean mayCancel = topology.phase() instanceof Phase phase && phase.compareTo(Phase.LOCKED) < 0;
        if (isDown.test(node) && mayCancel && !topology.settled().members().containsKey(node)) {
            // A joining node has died. A plan that removes it would change nothing, and be refused.
            return ", or run `gramme cluster cancel`";
        }
        return RemovalAdvice.after(node, topology, isDown);
    }

    /**
     * The number of phases that a member has published for the proposal: 0 for none, 1 for PREPARED, up to 4 for READY.
     */
    private static int reached(@Nullable TransitionProgress progress, Proposal proposal) {
        Phase phase = progress == null ? null : progress.phase();
        return phase == null || progress == null || !proposal.id().equals(progress.proposal())
                ? 0
                : 1 + phase.ordinal();
    }

    private static String line(
            NodeId node,
            long version,
            int reached,
            @Nullable TransitionProgress progress,
            @Nullable Liveness liveness) {
        boolean pulling = reached == 1 + Phase.PREPARED.ordinal();
        String transfers = pulling && progress != null && progress.gained() > 0
                ? "transfers: " + node + " has " + progress.received() + " of " + progress.gained() + " partitions"
                : "";
        if (liveness != null && liveness.state() != Liveness.State.DOWN) {
            return transfers.isEmpty()
                    ? node + " has not " + nextStep(reached) + " ring " + version + " yet"
                    : transfers;
        }
        return (transfers.isEmpty()
                        ? node + " (down) has not " + nextStep(reached) + " ring " + version
                        : transfers + ", and is down")
                + ": bring it back";
    }

    private static String nextStep(int reached) {
        return switch (reached) {
            case 0 -> "acknowledged";
            case 1 -> "received its part of";
            case 2 -> "locked";
            case 3 -> "begun to read from";
            default -> "settled";
        };
    }
}
