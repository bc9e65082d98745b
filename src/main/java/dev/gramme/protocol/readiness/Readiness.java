package dev.gramme.protocol.readiness;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.protocol.message.cluster.NodeLoad;
import java.util.Optional;
import java.util.SortedMap;

/** Answers the readiness probes of a node that has replayed its log. */
public final class Readiness {
    /**
     * A node at the moment of a probe.
     *
     * @param isWilling false if it is stopping or stuck
     * @param givesWay the latest decision of its {@link QuorumRule}
     * @param isStartObstructed whether a node that has just started must wait for an operator
     * @param isFirstBoot whether it has started without a saved ring, because it is new or has lost its disk
     * @param hasClusterId whether it knows the id, which the members choose when all of them have met
     */
    public record Situation(
            NodeId self,
            ClusterView view,
            QuorumAvailability quorums,
            RebuildStatus rebuild,
            boolean isWilling,
            boolean givesWay,
            boolean isStartObstructed,
            boolean isFirstBoot,
            boolean hasClusterId,
            long uptimeNanos) {}

    private final StartupWait startup = new StartupWait();
    private final RebuildWait rebuild = new RebuildWait();

    /** Whether the waits after the start are over. That is final, whatever happens to other nodes. */
    public boolean hasStarted() {
        return startup.isOver();
    }

    /** Whether {@link #isReady} needs the members' reports. A node in service does without. */
    public boolean needsReports(Situation node) {
        return mayServe(node) && (startup.needsReports(node) || rebuild.needsReports(node));
    }

    /** @param reports by member; empty for one that has not answered */
    public boolean isReady(Situation node, SortedMap<NodeId, Optional<NodeLoad>> reports) {
        if (!mayServe(node)) {
            return false;
        }
        startup.probe(node, reports);
        rebuild.probe(node, reports);
        return startup.isOver() && rebuild.isOver();
    }

    private boolean mayServe(Situation node) {
        return node.view.takesRequests(node.self)
                && node.isWilling
                && !node.givesWay
                && (hasStarted() || !node.isStartObstructed);
    }
}
