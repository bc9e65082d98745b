package dev.gramme.sim.faults.pods;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Checks that nodes commit only what a recent size implies, that a surplus pod stops only without data, that no restart
 * takes a second owner down, and that the ring matches the size in the end.
 */
public final class PodsFollowTheirSize {
    /** Longer than an answer can be stale and a poll can take. */
    private static final long RECENT_NANOS = 8 * Timeline.SECOND;

    private final SimCluster cluster;
    private final SizeHistory sizes;
    private final List<String> findings = new ArrayList<>();
    private final SortedSet<NodeId> stopped = new TreeSet<>();

    PodsFollowTheirSize(SimCluster cluster, SizeHistory sizes) {
        this.cluster = cluster;
        this.sizes = sizes;
    }

    void committed(RingPlan plan) {
        cluster.history().tally().judged(getClass());
        if (!plan.excluded().isEmpty()
                || sizes.within(RECENT_NANOS).stream().noneMatch(size -> matches(plan.after(), size))) {
            add("a ring of " + plan.after().memberIds() + " was committed at the sizes " + sizes.within(RECENT_NANOS));
        }
    }

    static boolean matches(Ring ring, int size) {
        return SimStatefulSet.PODS.wanted(size).stream().allMatch(ring::lists)
                && ring.memberIds().stream().noneMatch(id -> SimStatefulSet.PODS.isSurplus(id, size));
    }

    void started(NodeId node) {
        stopped.remove(node);
    }

    /** @param toldSize the last size that the pod was given */
    void stops(NodeProcess process, int toldSize, long waitedNanos) {
        cluster.history().tally().judged(getClass());
        NodeId node = process.node();
        Ring ring = process.topology().settled();
        boolean hasData = ring.members().containsKey(node)
                || !cluster.node(node).disk().visible().partitionsWithStates().isEmpty();
        if (hasData && SimStatefulSet.PODS.isSurplus(node, toldSize)) {
            add(node + " is not wanted, and stopped before it had handed off its data");
        }
        if (toldSize != 0 && waitedNanos < SimStatefulSet.TIMINGS.timeout().toNanos()) {
            stopped.stream()
                    .filter(other ->
                            ring.owners().stream().anyMatch(owners -> owners.contains(node) && owners.contains(other)))
                    .forEach(other -> add(node + " stopped while " + other + ", another owner, was stopped"));
        }
        if (ring.members().containsKey(node)) {
            stopped.add(node);
        }
    }

    void waits(NodeId node, long stuckNanos) {
        if (stuckNanos > ShutdownThread.TIMEOUT.toNanos() + Timeline.SECOND) {
            add(node + " still waits for loops that have been stuck for " + History.seconds(stuckNanos));
        }
    }

    void givesUp(NodeId node, long stuckNanos) {
        if (stuckNanos < ShutdownThread.TIMEOUT.toNanos()) {
            add(node + " stopped out of turn, although its loops were stuck for only " + History.seconds(stuckNanos));
        }
    }

    void add(String finding) {
        findings.add(finding + ", at " + History.seconds(cluster.timeline().nowNanos()));
    }

    List<String> findings() {
        return findings;
    }
}
