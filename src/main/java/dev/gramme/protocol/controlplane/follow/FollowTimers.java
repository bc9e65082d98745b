package dev.gramme.protocol.controlplane.follow;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.cluster.PodStatus;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The timers of a node that makes the ring follow the size of its Kubernetes StatefulSet. The ring changes only once
 * that size, or the pods' zones, have been the same for a while. A pod that has received SIGTERM (is
 * <em>terminating</em>) waits for absent members before it stops, but not forever.
 *
 * <p>The {@link SizeFollower} reports what it sees, and {@link #elapsed} says which of the {@link FollowTimings} have
 * passed, so that its rules need no clock.
 */
final class FollowTimers {
    private final FollowTimings timings;
    private final SortedMap<NodeId, Long> absentSinceNanos = new TreeMap<>();
    private int size = PodStatus.UNKNOWN_SIZE;
    private long sizeSinceNanos;
    private SortedMap<NodeId, String> movedPods = new TreeMap<>();
    private long zonesSinceNanos;
    private boolean isTerminating;
    private long terminatingSinceNanos;
    private List<TransitionProgress> progress = List.of();
    private long progressSinceNanos;

    FollowTimers(FollowTimings timings) {
        this.timings = timings;
    }

    /** @param moved the pods that announce another zone than the ring has for them, with that zone */
    void observed(PodObservation own, SortedMap<NodeId, String> moved, long nowNanos) {
        if (own.size().isKnown() && own.size().pods() != size) {
            size = own.size().pods();
            sizeSinceNanos = nowNanos;
        }
        if (!moved.equals(movedPods)) {
            movedPods = moved;
            zonesSinceNanos = nowNanos;
        }
        if (own.isTerminating() && !isTerminating) {
            isTerminating = true;
            terminatingSinceNanos = nowNanos;
        }
    }

    /**
     * Notes how far the nodes are with a ring change. If the set is scaled to 0 during one, the pods keep running to
     * finish it. They give up once this has stayed the same for the timeout, or a stuck change would keep them from
     * stopping.
     */
    void progressed(List<TransitionProgress> ofNodes, long nowNanos) {
        if (!ofNodes.equals(progress)) {
            progress = ofNodes;
            progressSinceNanos = nowNanos;
        }
    }

    /**
     * Notes which members are absent now. Each has its own timer: with a shared one, two pods that had given up waiting
     * for a third would not wait for each other either, and would be down together.
     */
    void absent(List<NodeId> members, long nowNanos) {
        absentSinceNanos.keySet().retainAll(members);
        members.forEach(member -> absentSinceNanos.putIfAbsent(member, nowNanos));
    }

    /** The last size that could be read. */
    int size() {
        return size;
    }

    /** @param moved the pods that are in another zone now, which may be more than at the last observation */
    Situation.Elapsed elapsed(SortedMap<NodeId, String> moved, long nowNanos) {
        long timeoutNanos = timings.timeout().toNanos();
        SortedSet<NodeId> longAbsent = new TreeSet<>();
        absentSinceNanos.forEach((member, sinceNanos) -> {
            if (nowNanos - sinceNanos >= timeoutNanos) {
                longAbsent.add(member);
            }
        });
        return new Situation.Elapsed(
                size != PodStatus.UNKNOWN_SIZE
                        && nowNanos - sizeSinceNanos >= timings.stableSize().toNanos(),
                moved.equals(movedPods)
                        && nowNanos - zonesSinceNanos >= timings.stableZones().toNanos(),
                isTerminating && nowNanos - terminatingSinceNanos >= timeoutNanos,
                isTerminating && nowNanos - progressSinceNanos >= timeoutNanos,
                longAbsent);
    }
}
