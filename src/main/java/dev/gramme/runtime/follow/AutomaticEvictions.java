package dev.gramme.runtime.follow;

import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.runtime.beans.FollowedChange;
import dev.gramme.runtime.loops.ControlLoop;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/** Carries out and records the evictions, rejoins and withdrawals on which the control plane decides. */
public final class AutomaticEvictions {
    private static final Logger LOG = Logger.getLogger("gramme");

    private final ControlLoop control;
    private final Consumer<FollowedChange> audit;

    public AutomaticEvictions(ControlLoop control, Consumer<FollowedChange> audit) {
        this.control = control;
        this.audit = audit;
    }

    /** A refusal is not logged, because it would be repeated. The node's status shows it. */
    public void change(ClusterCommand command) {
        Topology before = control.view().topology();
        control.administer(command, outcome -> {
            if (outcome.plan() instanceof RingPlan plan) {
                record(plan.id(), FollowLoop.describe(plan.changes().getFirst()));
                plan.warnings().forEach(warning -> LOG.warnf("plan %s: %s", plan.id(), warning));
            } else if (command instanceof ClusterCommand.Withdraw withdraw
                    && outcome.refusal().isEmpty()) {
                record("", "withdraw " + describe(before));
                LOG.warnf(
                        "the change to ring %d is withdrawn, because %s",
                        before.latest().version(), withdraw.reason());
            }
        });
    }

    private static String describe(Topology changing) {
        if (Objects.equals(changing.settled().evicted(), changing.latest().evicted())) {
            return "ring " + changing.latest().version();
        }
        return (changing.settled().eviction() == null ? "evict " : "join ") + changing.evicted();
    }

    private void record(String plan, String change) {
        LOG.infof("this node changes the ring: %s", change);
        audit.accept(new FollowedChange("eviction", plan, List.of(change)));
    }
}
