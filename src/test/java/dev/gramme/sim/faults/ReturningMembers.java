package dev.gramme.sim.faults;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.sim.clients.Operator;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Losses;
import dev.gramme.sim.network.NetworkPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Members that go down together, for example with their rack. An operator removes them by force. Then they start again
 * with the ring on their disks, and their links to the others work only some seconds later.
 */
final class ReturningMembers {
    private static final long POLL_NANOS = 100 * Timeline.MILLI;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Operator operator;
    private final BooleanSupplier healed;

    ReturningMembers(SimCluster cluster, BooleanSupplier healed) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.operator = new Operator(cluster);
        this.healed = healed;
    }

    void begin(Randomness dice) {
        timeline.after(dice.between(1, 4) * Timeline.SECOND, () -> {
            NetworkPartition split = new NetworkPartition(pickMembers(dice), false);
            goDown(split, dice);
            AcceptedLosses.ofPartitionsOwnedOnlyBy(cluster, split.side());
            operator.run(new Operator.Task(
                    List.of(removal(split.side())),
                    contact -> !split.side().contains(contact),
                    () -> healed.getAsBoolean() || isRemoved(split)));
            returnWhenRemoved(split, dice);
        });
    }

    /** Picks fewer than half of the members, and leaves at least N. More can confirm their ring to each other. */
    private SortedSet<NodeId> pickMembers(Randomness dice) {
        List<NodeId> members = new ArrayList<>(cluster.rings().settled().memberIds());
        int most = Math.min(
                (members.size() - 1) / 2, members.size() - cluster.scenario().replicas());
        dice.shuffle(members);
        return new TreeSet<>(members.subList(0, dice.chance(0.3) ? 1 : most));
    }

    private void goDown(NetworkPartition split, Randomness dice) {
        cluster.disturbed();
        boolean inOrder = dice.chance(0.5);
        for (NodeId member : split.side()) {
            cluster.history().losses().record(member, Losses.Kind.REMOVED, timeline.nowNanos());
            if (inOrder) {
                cluster.node(member).stopCleanly();
            } else {
                cluster.node(member).crash();
            }
        }
        cluster.network().split(split);
    }

    private static List<ClusterCommand.Stage> removal(SortedSet<NodeId> members) {
        return members.stream()
                .map(member -> Operator.stage(StagedChange.Kind.REMOVE, member))
                .toList();
    }

    private boolean isRemoved(NetworkPartition split) {
        return cluster.serving().stream()
                .noneMatch(process ->
                        split.side().stream().anyMatch(process.topology().members()::contains));
    }

    private void returnWhenRemoved(NetworkPartition split, Randomness dice) {
        if (healed.getAsBoolean()) {
            return;
        }
        if (!isRemoved(split)) {
            timeline.after(POLL_NANOS, () -> returnWhenRemoved(split, dice));
            return;
        }
        // Time for clients to write what the removed members do not know.
        timeline.after(dice.between(1, 3) * Timeline.SECOND, () -> {
            if (!healed.getAsBoolean()) {
                cluster.disturbed();
                split.side().forEach(member -> cluster.node(member).start());
                cluster.reached(RareCase.REMOVED_MEMBERS_RETURNED);
                timeline.after(dice.between(2, 6) * Timeline.SECOND, () -> reconnect(split));
            }
        });
    }

    private void reconnect(NetworkPartition split) {
        if (!healed.getAsBoolean()) {
            cluster.disturbed();
            cluster.network().reconnect(split);
        }
    }
}
