package dev.gramme.sim.checks;

import dev.gramme.protocol.clock.ClusterTime;
import dev.gramme.sim.SimCluster;
import dev.gramme.sim.SimNode;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.List;

/** Checks that a confirmed time is one that most clocks have shown, and that all nodes end up with the present one. */
public final class TimeFollowsMajority extends LiveChecker {
    private static final long PERIOD_NANOS = 50 * Timeline.MILLI;
    private static final long SETTLED_NANOS = 7 * Timeline.SECOND;

    private final SimCluster cluster;

    /** How far most clocks have been ahead of the simulated time; the last entry holds now. */
    private final List<Long> aheadMillis = new ArrayList<>(List.of(0L));

    public TimeFollowsMajority(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    public void allStepped(long millis) {
        aheadMillis.add(aheadMillis.getLast() + millis);
    }

    /** Checks all nodes now and then, for the rest of the run. */
    public void watch() {
        cluster.nodes().stream().filter(SimNode::isWorking).forEach(this::check);
        cluster.timeline().after(PERIOD_NANOS, this::watch);
    }

    public void check(SimNode node) {
        boolean isSettled = cluster.network().splits().isEmpty()
                && cluster.nodes().stream().allMatch(SimNode::isWorking)
                && cluster.timeline().nowNanos() - cluster.undisturbedSinceNanos() > SETTLED_NANOS;
        List<Long> allowed = isSettled ? List.of(aheadMillis.getLast()) : aheadMillis;
        long ahead = node.clock().aheadMillis();
        if ((isSettled || node.now().isConfirmed())
                && allowed.stream().allMatch(right -> Math.abs(ahead - right) > ClusterTime.TOLERANCE_MILLIS)) {
            addFinding(node.id() + " is " + ahead + " ms ahead, but most clocks " + allowed);
        }
    }
}
