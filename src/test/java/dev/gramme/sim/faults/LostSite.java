package dev.gramme.sim.faults;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.sim.clients.Operator;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Losses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Injects {@link Fault#LOSE_SITE}, which leaves each partition with fewer owners, most of them stale. */
final class LostSite {
    private static final int STALE_MEMBERS = 2;
    private static final long POLL_NANOS = Timeline.SECOND / 2;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Operator operator;

    LostSite(SimCluster cluster) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.operator = new Operator(cluster);
    }

    void begin(Randomness dice) {
        List<NodeId> survivors = new ArrayList<>(cluster.rings().settled().memberIds());
        dice.shuffle(survivors);
        List<NodeId> lost = cluster.sites().areApart()
                ? cluster.sites().near(survivors.getFirst(), survivors)
                : List.copyOf(survivors.subList(0, 2));
        survivors.removeAll(lost);
        List<SimNode> stale =
                survivors.stream().limit(STALE_MEMBERS).map(cluster::node).toList();

        long downNanos = dice.between(500, 2_000) * Timeline.MILLI;
        disturbAfter(downNanos, () -> stale.forEach(SimNode::crash));
        disturbAfter(downNanos + dice.between(3_000, 5_000) * Timeline.MILLI, () -> {
            lost.forEach(this::destroy);
            // The stale members return so late that no repair comes before the change.
            removeWhenDown(
                    lost,
                    cluster.node(survivors.getLast()),
                    () -> disturbAfter(dice.between(0, 1_500) * Timeline.MILLI, () -> stale.forEach(SimNode::start)));
        });
    }

    private void destroy(NodeId member) {
        cluster.history().losses().record(member, Losses.Kind.SILENT, timeline.nowNanos());
        cluster.pool().destroy(cluster.node(member));
    }

    private void removeWhenDown(List<NodeId> lost, SimNode contact, Runnable then) {
        NodeProcess process = contact.process();
        if (process == null || lost.stream().anyMatch(process.view()::mayAnswer)) {
            timeline.after(POLL_NANOS, () -> removeWhenDown(lost, contact, then));
            return;
        }
        List<ClusterCommand.Stage> stages = lost.stream()
                .map(member -> Operator.stage(StagedChange.Kind.REMOVE, member))
                .toList();
        operator.run(new Operator.Task(
                List.of(stages),
                contact.id()::equals,
                () -> Collections.disjoint(lost, cluster.rings().settled().memberIds())));
        then.run();
    }

    private void disturbAfter(long nanos, Runnable action) {
        timeline.after(nanos, () -> {
            cluster.disturbed();
            action.run();
        });
    }
}
