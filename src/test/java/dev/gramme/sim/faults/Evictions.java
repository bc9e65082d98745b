package dev.gramme.sim.faults;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.eviction.EvictionTimings;
import dev.gramme.protocol.message.Message.StorageReport;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.sim.clients.Operator;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.disk.DiskContents;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.network.NetworkPartition;
import dev.gramme.sim.scenario.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Takes one member at a time away until it is evicted. It records no loss, so the checkers excuse none. */
public final class Evictions {
    public static final Duration PERIOD = Duration.ofSeconds(2);

    private static final long POLL_NANOS = 10 * Timeline.MILLI;
    private static final long TIMEOUT_NANOS = 12 * Timeline.SECOND;
    private static final Predicate<Topology> IS_EVICTED =
            topology -> topology.settled().evicted() != null;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final BooleanSupplier healed;
    private final Randomness dice;
    private final boolean hasOperator;
    private final Operator operator;

    Evictions(SimCluster cluster, BooleanSupplier healed, Randomness dice, boolean hasOperator) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.healed = healed;
        this.dice = dice;
        this.hasOperator = hasOperator;
        this.operator = new Operator(cluster);
    }

    public static EvictionTimings timings(Scenario scenario) {
        return new EvictionTimings(
                scenario.has(Fault.EVICT_AUTOMATICALLY) ? PERIOD : Duration.ZERO, Duration.ofSeconds(1));
    }

    /** Reports the storage to the control plane once a second, as the runtime does. */
    public static void observe(SimNode node, NodeProcess process) {
        SimCluster cluster = node.cluster();
        DiskContents disk = node.disk().visible();
        int partitions = disk.partitionsWithStates().size();
        boolean isEmpty = partitions == 0 && disk.hintCount() == 0 && disk.pendingUpdateCount() == 0;
        BitSet incomplete = new BitSet();
        IntStream.range(0, cluster.partitions())
                .filter(partition -> process.topology().settled().owns(node.id(), partition))
                .filter(node.disk().incompletePartitions()::isIncomplete)
                .forEach(incomplete::set);
        StorageReport report = cluster.smallDisks().report(node, incomplete);
        long storedBytes =
                report.partitionBytes().stream().mapToLong(Long::longValue).sum();
        process.post(new ControlEvent.StoredBytesChanged(partitions == 0 ? 0 : storedBytes));
        process.post(new ControlEvent.StorageObserved(isEmpty, report));
        cluster.timeline().after(Timeline.SECOND, () -> node.run(process, () -> observe(node, process)));
    }

    /** Other faults let few evictions complete, so in most runs they begin only during or after the first one. */
    void begin() {
        if (cluster.scenario().has(Fault.EVICT_AUTOMATICALLY)) {
            cluster.smallDisks().begin(dice.fork("small disks"), healed);
        }
        later(dice.between(200, 1_000), this::takeAway);
        Predicate<Topology> headStart =
                dice.pick(List.of(topology -> true, Topology::transferring, IS_EVICTED, IS_EVICTED));
        long deadlineNanos = timeline.nowNanos() + TIMEOUT_NANOS;
        while (!hasHappened(headStart, deadlineNanos)) {
            timeline.runUntil(timeline.nowNanos() + POLL_NANOS);
        }
    }

    private void takeAway() {
        Ring ring = cluster.rings().settled();
        SimNode node = cluster.node(
                ring.evicted() instanceof NodeId evicted && dice.chance(0.5)
                        ? evicted
                        : dice.pick(List.copyOf(ring.memberIds())));
        NetworkPartition split = new NetworkPartition(new TreeSet<>(List.of(node.id())), false);
        cluster.disturbed();
        node.note("is taken away");
        cluster.network().split(split);
        if (dice.chance(0.3)) {
            node.crash();
        }
        if (hasOperator) {
            evict(node.id(), () -> !cluster.network().splits().contains(split));
        }
        Runnable back = () -> bringBack(node, split);
        long deadlineNanos = timeline.nowNanos() + TIMEOUT_NANOS;
        if (ring.evicted() != null) {
            later(dice.between(1_000, 6_000), back);
        } else if (dice.chance(0.3)) {
            Phase phase = dice.pick(List.of(Phase.values()));
            await(
                    topology -> topology.evicted() != null && (topology.target() == null || topology.phase() == phase),
                    deadlineNanos,
                    back);
        } else {
            await(IS_EVICTED, deadlineNanos, () -> later(dice.between(500, 8_000), back));
        }
    }

    private void evict(NodeId member, BooleanSupplier isBack) {
        List<ClusterCommand.Stage> stages = new ArrayList<>(List.of(Operator.stage(StagedChange.Kind.EVICT, member)));
        NodeId other = dice.pick(List.copyOf(cluster.rings().settled().memberIds()));
        if (!other.equals(member) && dice.chance(0.4)) {
            stages.add(Operator.weight(other, dice.pick(List.of(50, 200))));
        }
        operator.run(new Operator.Task(List.of(stages), contact -> !contact.equals(member), isBack));
    }

    private void bringBack(SimNode node, NetworkPartition split) {
        cluster.disturbed();
        if (dice.chance(0.4)) {
            // A quarantine would spare the writes of the current boot.
            node.crash();
        }
        node.start();
        node.note("is back");
        cluster.network().reconnect(split);
        if (cluster.rings().settled().isEvicted(node.id())) {
            cluster.reached(RareCase.EVICTED_MEMBER_RETURNED);
        }
        later(dice.between(300, 7_000), this::takeAway);
    }

    private void await(Predicate<Topology> ofAnyMember, long deadlineNanos, Runnable then) {
        if (healed.getAsBoolean()) {
            return;
        }
        if (hasHappened(ofAnyMember, deadlineNanos)) {
            then.run();
        } else {
            timeline.after(POLL_NANOS, () -> await(ofAnyMember, deadlineNanos, then));
        }
    }

    private boolean hasHappened(Predicate<Topology> ofAnyMember, long deadlineNanos) {
        return timeline.nowNanos() >= deadlineNanos
                || cluster.serving().stream().map(NodeProcess::topology).anyMatch(ofAnyMember);
    }

    private void later(long millis, Runnable action) {
        timeline.after(millis * Timeline.MILLI, () -> {
            if (!healed.getAsBoolean()) {
                action.run();
            }
        });
    }
}
