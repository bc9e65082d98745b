package dev.gramme.sim.faults.pods;

import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.function.BooleanSupplier;

/**
 * Scales a set of one pod up and down, and interrupts that at the worst moments. An operator helps only if
 * stalled pods could not leave.
 */
final class InterruptedScaling {

    private static final long LIMIT_NANOS = 30 * Timeline.SECOND;

    private final SimCluster cluster;
    private final SimStatefulSet set;
    private final PodsFollowTheirSize checker;
    private final Randomness dice;

    InterruptedScaling(SimCluster cluster, SimStatefulSet set, PodsFollowTheirSize checker) {
        this.cluster = cluster;
        this.set = set;
        this.checker = checker;
        this.dice = cluster.random().fork("interrupted scaling");
    }

    void run() {
        loseJoiningPod(1, 3);
        settleAt(3, "after growing");
        if (cluster.rings().settled().replicas() != set.wantedReplicas()) {
            fail("three pods have N = " + cluster.rings().settled().replicas());
        }
        if (dice.chance(0.5)) {
            loseJoiningPod(3, 5);
        }
        settleAt(6, "after growing again");
        restartTooFewPods();
        stopWhileShrinking();
        if (set.needsOperator()) {
            set.restartStalledPods(6);
            await(set::isSettled, "the set does not settle at 6 pods after a stalled leave");
        }
    }

    private void loseJoiningPod(int from, int to) {
        beginChange(to, () -> false);
        cluster.disturbed();
        pod(to - 1).crash();
        settleAt(from, "after a joining pod has died");
    }

    private void restartTooFewPods() {
        cluster.disturbed();
        cluster.nodes().forEach(SimNode::crash);
        set.scale(3);
        pass(3_000);
        if (cluster.nodes().stream().anyMatch(set::isReady)) {
            fail("a pod became ready although half of the members are never restarted");
        }
        settleAt(6, "after the missing pods are back");
    }

    /** A stalled disk holds the change up until all pods have read the size 0. A full one would get it withdrawn. */
    private void stopWhileShrinking() {
        beginChange(3, set::needsOperator);
        cluster.disturbed();
        long stallMillis = dice.between(1_500, 3_000);
        pod(1).disk().stall(stallMillis * Timeline.MILLI);
        set.scale(0);
        pass(stallMillis);
        cluster.disturbed();
        await(() -> cluster.nodes().stream().noneMatch(SimNode::isUp), "the pods do not stop at size 0");
        set.scale(3);
        await(set::isSettled, set::needsOperator, "the set does not settle at 3 pods after a stop during the move");
    }

    private void beginChange(int size, BooleanSupplier isExcused) {
        set.scale(size);
        await(
                () -> cluster.serving().stream()
                        .anyMatch(process -> process.topology().target() != null),
                isExcused,
                "no change to " + size + " pods begins");
    }

    private void settleAt(int size, String when) {
        set.scale(size);
        await(set::isSettled, "the set does not settle at " + size + " pods " + when);
    }

    private void await(BooleanSupplier condition, String finding) {
        await(condition, () -> false, finding);
    }

    private void await(BooleanSupplier condition, BooleanSupplier isExcused, String finding) {
        BooleanSupplier hasTime = cluster.transferProgress().timeoutUnderLoad(LIMIT_NANOS);
        while (checker.findings().isEmpty() && !condition.getAsBoolean()) {
            pass(2);
            if (!hasTime.getAsBoolean()) {
                if (isExcused.getAsBoolean()) {
                    return;
                }
                fail(finding);
            }
        }
    }

    /** Each step builds on the previous one, so only the first finding means anything. */
    private void fail(String finding) {
        if (checker.findings().isEmpty()) {
            checker.add(finding);
        }
    }

    private void pass(long millis) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + millis * Timeline.MILLI);
    }

    private SimNode pod(int ordinal) {
        return cluster.node(SimStatefulSet.PODS.pod(ordinal));
    }
}
