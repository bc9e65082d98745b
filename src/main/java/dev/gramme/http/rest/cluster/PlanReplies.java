package dev.gramme.http.rest.cluster;

import dev.gramme.http.Reply;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.PlanSpace;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.runtime.beans.ClusterLoad;
import dev.gramme.runtime.beans.RingAdmin;
import io.smallrye.mutiny.Uni;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Shows a plan for review. Gossip does not carry the members' free space, so this class asks them for it. */
final class PlanReplies {
    private final RingAdmin ring;
    private final ClusterLoad load;

    PlanReplies(RingAdmin ring, ClusterLoad load) {
        this.ring = ring;
        this.load = load;
    }

    Uni<Reply> of(ClusterCommandOutcome outcome, boolean hasOwners) {
        RingPlan plan = outcome.plan();
        // If the plan is in progress already, the data that has arrived would count twice.
        if (plan == null || plan.after().equals(ring.view().topology().latest())) {
            return Uni.createFrom().item(() -> RingJson.reply(outcome, hasOwners, List.of()));
        }
        return load.ask().map(loads -> {
            Map<NodeId, Long> freeBytes = new HashMap<>();
            loads.forEach((node, report) -> report.filter(each -> each.diskBytes() > 0)
                    .ifPresent(each -> freeBytes.put(node, each.freeBytes())));
            return RingJson.reply(outcome, hasOwners, PlanSpace.warnings(plan, freeBytes));
        });
    }
}
