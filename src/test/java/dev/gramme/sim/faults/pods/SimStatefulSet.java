package dev.gramme.sim.faults.pods;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.follow.FollowDecision;
import dev.gramme.protocol.controlplane.follow.FollowTimings;
import dev.gramme.protocol.controlplane.follow.PodObservation;
import dev.gramme.protocol.controlplane.follow.PodSet;
import dev.gramme.protocol.controlplane.follow.ProcessStage;
import dev.gramme.protocol.controlplane.follow.RingStep;
import dev.gramme.protocol.controlplane.follow.WantedSize;
import dev.gramme.protocol.message.cluster.PodStatus;
import dev.gramme.sim.checks.ClusterConverges;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.disk.DiskContents;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.history.Excuse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * The StatefulSet's controller, the kubelets and the API server. Like the real ones, they see only readiness, delete
 * all surplus pods at once, and never restart a terminating pod.
 */
public final class SimStatefulSet {
    public static final PodSet PODS = new PodSet("n");
    public static final FollowTimings TIMINGS =
            new FollowTimings(Duration.ofSeconds(2), Duration.ofSeconds(5), Duration.ofSeconds(20));

    private static final long SYNC_NANOS = 100 * Timeline.MILLI;
    private static final int MAX_SETTLING_SECONDS = 120;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness dice;
    private final SizeHistory sizes;
    private final PodsFollowTheirSize checker;
    private final Map<NodeId, Long> terminatingSinceNanos = new TreeMap<>();
    private final Map<NodeId, ShutdownThread> shutdowns = new TreeMap<>();
    private final Set<NodeId> evicted = new TreeSet<>();
    private final Map<NodeId, Integer> toldSizes = new TreeMap<>();
    private final Map<NodeId, String> newZones = new TreeMap<>();
    /** The pods whose follower has not rejected their readiness, at any time since they started. */
    private final Set<NodeId> mayBeReady = new TreeSet<>();

    private long outageEndNanos;
    private long maxStalenessNanos;
    private boolean isLeaveStalled;
    private boolean isHealed;

    public SimStatefulSet(SimCluster cluster) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.dice = cluster.random().fork("stateful set");
        this.sizes = new SizeHistory(timeline, cluster.nodes().size());
        this.checker = new PodsFollowTheirSize(cluster, sizes);
        timeline.after(SYNC_NANOS, this::sync);
    }

    /** Injects one episode of a fault of {@link Fault#OF_PODS}. */
    public void inject(Fault fault, SimNode node, long nanos) {
        switch (fault) {
            case SCALE_PODS -> {
                if (isLeaveStalled) {
                    restartStalledPods(cluster.nodes().size());
                } else {
                    scale((int) dice.between(dice.chance(0.2) ? 2 : 3, 6));
                }
            }
            case DELETE_PODS ->
                cluster.nodes().stream().filter(each -> dice.chance(0.5)).forEach(this::terminate);
            case EVICT_PODS -> evictInTurn(PODS.ordinal(node.id()), timeline.nowNanos() + nanos);
            case CRASH_PODS -> {
                cluster.disturbed();
                node.crash();
            }
            case STALL_PODS -> terminate(node);
            case FLAKY_API -> {
                maxStalenessNanos = dice.between(0, 3_000) * Timeline.MILLI;
                outageEndNanos = timeline.nowNanos() + (dice.chance(0.5) ? nanos : 0);
            }
            default -> throw new IllegalArgumentException(fault + " is not a fault of pods");
        }
    }

    public int wantedReplicas() {
        return cluster.scenario().has(Fault.INTERRUPT_SCALING)
                ? cluster.scenario().replicas()
                : 0;
    }

    /** Runs the cluster through {@link Fault#INTERRUPT_SCALING}, if the scenario has it. */
    public void runInterruptions() {
        if (cluster.scenario().has(Fault.INTERRUPT_SCALING)) {
            new InterruptedScaling(cluster, this, checker).run();
        }
    }

    /** Whether the pods report a stalled leave, which {@link Fault#STALL_PODS} can cause. */
    boolean needsOperator() {
        return isLeaveStalled && cluster.scenario().has(Fault.STALL_PODS);
    }

    /** Scales up again, as an operator does after a stalled leave. */
    void restartStalledPods(int size) {
        if (size > sizes.now()) {
            cluster.history().tally().excused(ClusterConverges.class, Excuse.LEAVE_STALLED);
        }
        scale(size);
    }

    void scale(int size) {
        cluster.trace().note(timeline.nowNanos(), "*** scaled to " + size);
        sizes.set(size);
        while (cluster.nodes().size() < size) {
            cluster.pool().add(dice);
        }
    }

    /** Evicts one pod after the other, each as soon as the disruption budget allows it. */
    private void evictInTurn(int turn, long endNanos) {
        if (isHealed || timeline.nowNanos() >= endNanos) {
            return;
        }
        SimNode node = cluster.node(PODS.pod(turn % sizes.now()));
        boolean isAllowed = cluster.nodes().stream().filter(this::isWanted).allMatch(this::isReady);
        if (isAllowed) {
            evicted.add(node.id());
            terminate(node);
        }
        timeline.after(SYNC_NANOS, () -> evictInTurn(isAllowed ? turn + 1 : turn, endNanos));
    }

    private void terminate(SimNode node) {
        if (node.isUp() && terminatingSinceNanos.putIfAbsent(node.id(), timeline.nowNanos()) == null) {
            node.note("receives SIGTERM");
            ShutdownThread shutdown = new ShutdownThread(node, checker, () -> stopSoon(node));
            shutdowns.put(node.id(), shutdown);
            if (!isHealed && cluster.scenario().has(Fault.STALL_PODS)) {
                shutdown.beginStalled(dice.between(1_000, 8_000) * Timeline.MILLI, dice.chance(0.3));
            } else {
                shutdown.begin();
            }
        }
    }

    private void sync() {
        for (SimNode node : cluster.nodes()) {
            if (!isWanted(node)) {
                terminate(node);
            } else if (!node.isUp() && dice.chance(0.15)) {
                cluster.disturbed();
                node.start();
            }
        }
        timeline.after(SYNC_NANOS, this::sync);
    }

    private boolean isWanted(SimNode node) {
        return PODS.ordinal(node.id()) < sizes.now();
    }

    boolean isReady(SimNode node) {
        NodeProcess process = node.process();
        return process != null
                && process.isReady()
                && mayBeReady.contains(node.id())
                && ProcessStage.of(
                                terminatingSinceNanos.containsKey(node.id()),
                                /* isRecovered= */ true,
                                process.topology())
                        == ProcessStage.READY;
    }

    /** The zone of the host on which the pod runs. */
    public String zoneOf(SimNode node) {
        return newZones.getOrDefault(node.id(), node.claim().zone());
    }

    public void started(SimNode node, NodeProcess process) {
        terminatingSinceNanos.remove(node.id());
        evicted.remove(node.id());
        mayBeReady.remove(node.id());
        toldSizes.remove(node.id());
        checker.started(node.id());
        observe(node, process);
    }

    private void observe(SimNode node, NodeProcess process) {
        WantedSize size = timeline.nowNanos() < outageEndNanos
                ? WantedSize.unreadable("the API server is down")
                : WantedSize.of(sizes.ago((long) (dice.unit() * maxStalenessNanos)));
        if (size.isKnown()) {
            toldSizes.put(node.id(), size.pods());
        }
        DiskContents disk = node.disk().visible();
        int partitions = disk.partitionsWithStates().size();
        boolean isEmpty = partitions == 0 && disk.hintCount() == 0 && disk.pendingUpdateCount() == 0;
        process.post(new ControlEvent.StoredBytesChanged(partitions));
        process.post(new ControlEvent.PodObserved(new PodObservation(
                size, terminatingSinceNanos.containsKey(node.id()), process.isReady(), isEmpty, Long.MAX_VALUE)));
        timeline.after(
                PodObservation.INTERVAL_MILLIS * Timeline.MILLI, () -> node.run(process, () -> observe(node, process)));
    }

    /** Carries out a decision, as the runtime does. */
    public void decided(SimNode node, NodeProcess process, FollowDecision decision) {
        if (!decision.equals(FollowDecision.NONE)) {
            process.note(decision);
        }
        isLeaveStalled = !decision.stalledLeaves().isEmpty()
                || (process.topology().evicted() instanceof NodeId pod
                        && !isWanted(cluster.node(pod))
                        && !cluster.node(pod).isUp());
        if (decision.ring() instanceof RingStep.Commit commit) {
            process.administer(
                    commit.command(),
                    outcome -> Optional.ofNullable(outcome.plan()).ifPresent(checker::committed));
        }
        if (decision.ring() instanceof RingStep.Withdraw withdraw) {
            process.administer(withdraw.command(), process::note);
        }
        if (decision.readyObstacle().isEmpty()) {
            mayBeReady.add(node.id());
        }
        if (decision.mayStop()) {
            long waitedNanos = timeline.nowNanos() - terminatingSinceNanos.get(node.id());
            checker.stops(process, toldSizes.getOrDefault(node.id(), PodStatus.UNKNOWN_SIZE), waitedNanos);
            shutdowns.get(node.id()).allowStop();
        }
    }

    private void stopSoon(SimNode node) {
        NodeProcess process = Objects.requireNonNull(node.process());
        timeline.after(dice.between(0, 300) * Timeline.MILLI, () -> node.run(process, () -> stop(node)));
    }

    private void stop(SimNode node) {
        cluster.disturbed();
        node.stopCleanly();
        if (evicted.contains(node.id())) {
            node.wipeDisk();
            if (cluster.pool().isZoned() && dice.chance(0.3)) {
                newZones.put(node.id(), "z" + dice.below(3));
            }
        }
    }

    /** After the faults, waits until the ring matches the size, and returns the findings of the whole run. */
    public List<String> settleAndCheck() {
        scale(Math.max(sizes.now(), cluster.scenario().replicas()));
        outageEndNanos = 0;
        maxStalenessNanos = 0;
        isHealed = true;
        BooleanSupplier hasTime = cluster.transferProgress().timeoutUnderLoad(MAX_SETTLING_SECONDS * Timeline.SECOND);
        while (hasTime.getAsBoolean() && !isSettled()) {
            timeline.runUntil(timeline.nowNanos() + Timeline.SECOND);
            if (isLeaveStalled) {
                restartStalledPods(cluster.nodes().size());
            }
        }
        if (!isSettled()) {
            checker.add("the pods and the ring " + cluster.rings().settled().members() + " do not match the size "
                    + sizes.now());
        }
        return checker.findings();
    }

    boolean isSettled() {
        Ring ring = cluster.rings().settled();
        return PodsFollowTheirSize.matches(ring, sizes.now())
                && ring.eviction() == null
                && cluster.serving().stream()
                        .allMatch(process -> process.topology().target() == null)
                && cluster.nodes().stream().allMatch(node -> isWanted(node) ? isReady(node) : !node.isUp())
                && ring.members().values().stream()
                        .allMatch(member -> member.zone().equals(zoneOf(cluster.node(member.id()))));
    }
}
