package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.EventContext;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Keeps an owner that has just restarted from coordinating eventually consistent writes. Until it has settled on an
 * actor, it writes under a provisional one, which would stay in the context of each such key permanently. It still
 * comes before all fallbacks.
 *
 * <p>A node can't see when another one has settled its actor, so it always waits for the whole period.
 */
public final class RestartedOwners {
    /** Settling takes a few fsyncs and round trips, or else waits for a member that is down. */
    private static final long PERIOD_MILLIS = 2_000;

    private final NodeId self;
    private final SortedMap<NodeId, Long> bootIds = new TreeMap<>();
    private final SortedMap<NodeId, Long> avoidedUntilNanos = new TreeMap<>();
    /** This node avoids itself for one period only, even if its actor stays provisional because a member is down. */
    private boolean hasAvoidedSelf;
    /** The time of the last event in which this node's actor was provisional. */
    private long lastProvisionalNanos;

    public RestartedOwners(NodeId self) {
        this.self = self;
    }

    public void viewChanged(EventContext event) {
        ClusterView view = event.cluster().view();
        bootIds.keySet().retainAll(view.topology().members());
        view.bootIds().forEach((node, bootId) -> {
            // 0 is an unknown boot id. The period begins only when the owner is up, since no put goes there before. The
            // first id that this node sees of a member shows no restart.
            if (bootId != 0 && view.isWritable(node)) {
                Long before = bootIds.put(node, bootId);
                if (before != null && !before.equals(bootId)) {
                    avoidedUntilNanos.put(node, event.nanosIn(PERIOD_MILLIS));
                }
            }
        });
    }

    /** Moves such owners behind the last other owner that is up. */
    void moveBack(List<NodeId> candidates, int partition, boolean isOwnActorProvisional, EventContext event) {
        if (isOwnActorProvisional && !hasAvoidedSelf) {
            hasAvoidedSelf = true;
            avoidedUntilNanos.put(self, event.nanosIn(PERIOD_MILLIS));
        }
        if (avoidedUntilNanos.isEmpty()) {
            return;
        }
        if (isOwnActorProvisional) {
            lastProvisionalNanos = event.nanos();
        } else if (event.nanos() != lastProvisionalNanos) {
            // This node's actor is settled, so it may coordinate again, but only from the next event on. Another thread
            // settles the actor, possibly between two records of a batch, which need the same coordinator.
            avoidedUntilNanos.remove(self);
        }
        avoidedUntilNanos.values().removeIf(until -> until <= event.nanos());
        ClusterView view = event.cluster().view();
        for (int last = candidates.size() - 1; last > 0; last--) {
            NodeId node = candidates.get(last);
            if (view.topology().settled().owns(node, partition) && view.isWritable(node)) {
                // Of several, the one that has been up for longest is likeliest to have its actor.
                candidates
                        .subList(0, last + 1)
                        .sort(Comparator.comparingLong(each -> avoidedUntilNanos.getOrDefault(each, Long.MIN_VALUE)));
                return;
            }
        }
    }
}
