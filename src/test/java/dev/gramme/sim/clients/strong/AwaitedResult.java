package dev.gramme.sim.clients.strong;

import dev.gramme.model.item.ItemResult;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.NodeTimes;
import dev.gramme.sim.history.StrongOperation;
import dev.gramme.sim.history.StrongOperation.FirstResult;

/** Records whether a write's result was returned, or else whether a failed proposer or a clock jump explains it. */
final class AwaitedResult {
    private static final long TIMEOUT_NANOS =
            PlaneSettings.defaults(new NodeId("n"), 1).replicaTimeoutMillis() * Timeline.MILLI;

    private final SimCluster cluster;
    private final long sentNanos;
    private final long givenUpBefore;

    AwaitedResult(SimCluster cluster) {
        this.cluster = cluster;
        this.sentNanos = cluster.timeline().nowNanos();
        this.givenUpBefore = givenUp();
    }

    static boolean isLost(Object answer) {
        return answer instanceof Refusal refusal
                && String.valueOf(refusal.getMessage()).endsWith("not known any more");
    }

    void answered(Object answer, NodeProcess asked, Bytes idempotencyKey, StrongOperation write) {
        if (answer instanceof ItemResult) {
            write.firstResult(FirstResult.RETURNED);
        } else if (isLost(answer) && hasProposerFailed(asked, idempotencyKey)) {
            write.firstResult(FirstResult.LOST_WITH_PROPOSER);
        } else if (isLost(answer)) {
            write.firstResult(haveMostClocksJumped() ? FirstResult.LOST_IN_CLOCK_JUMP : FirstResult.LOST);
        }
    }

    /** A key drops results by their age, which proposers then judge differently. */
    private boolean haveMostClocksJumped() {
        NodeTimes times = cluster.history().times();
        long nowNanos = cluster.timeline().nowNanos();
        return times.spreadMillis(sentNanos, nowNanos)
                        > cluster.limits().retryWindow().strongMillis()
                && times.excuse(sentNanos, nowNanos) == Excuse.MOST_CLOCKS_WRONG;
    }

    private boolean hasProposerFailed(NodeProcess asked, Bytes idempotencyKey) {
        return cluster.timeline().nowNanos() - sentNanos >= TIMEOUT_NANOS
                || givenUp() > givenUpBefore
                || asked.hasProposerFailed(idempotencyKey, sentNanos);
    }

    private long givenUp() {
        return cluster.metricEvents().getOrDefault(MetricEvent.PUT_INDETERMINATE, 0L);
    }
}
