package dev.gramme.protocol.controlplane.eviction;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.follow.KnownCluster;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Measures for how long each node has been down, or up without a restart. The timers on which the members act
 * start again when a ring change begins or ends, so that an eviction that was cancelled is not proposed again at once.
 */
final class LivenessTimers {
    private record Interval(boolean isDown, long bootId, long sinceNanos) {}

    private final SortedMap<NodeId, Interval> intervals = new TreeMap<>();
    private long epoch = -1;
    private long epochNanos;
    private long nowNanos;

    void observe(KnownCluster cluster, long atNanos) {
        nowNanos = atNanos;
        if (cluster.topology().epoch() != epoch) {
            epoch = cluster.topology().epoch();
            epochNanos = atNanos;
        }
        intervals.keySet().retainAll(cluster.topology().membersAndEvicted());
        for (NodeId node : cluster.topology().membersAndEvicted()) {
            long bootId =
                    cluster.descriptors().get(node) instanceof MemberDescriptor descriptor ? descriptor.bootId() : 0;
            // A member may restart so quickly that it is never seen down. Its new boot id starts the timer again, or an
            // evicted member that keeps crashing would pass for stable, and rejoin.
            intervals.merge(
                    node,
                    new Interval(cluster.isDown(node), bootId, atNanos),
                    (old, next) -> old.isDown == next.isDown && old.bootId == next.bootId ? old : next);
        }
    }

    boolean hasBeenDown(NodeId node, Duration period) {
        return intervals.get(node) instanceof Interval interval && interval.isDown && hasLasted(interval, period);
    }

    /**
     * As {@link #hasBeenDown}, but regardless of ring changes. It serves the status, which would otherwise stop showing
     * a member as due whenever its eviction is withdrawn.
     */
    boolean hasBeenAway(NodeId node, Duration period) {
        return intervals.get(node) instanceof Interval interval
                && interval.isDown
                && nowNanos - interval.sinceNanos >= period.toNanos();
    }

    boolean hasBeenUp(NodeId node, Duration period) {
        return intervals.get(node) instanceof Interval interval && !interval.isDown && hasLasted(interval, period);
    }

    private boolean hasLasted(Interval interval, Duration period) {
        return nowNanos - Math.max(interval.sinceNanos, epochNanos) >= period.toNanos();
    }
}
