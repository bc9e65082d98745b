package dev.gramme.runtime;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Lets a stopping node deliver its hints first, because nobody can deliver them while the node is down. It waits as
 * long as the loops make progress. Hints for owners that are down stay on the disk until the node is back.
 *
 * @param hints the number of waiting hints, by owner
 */
record ShutdownHandoff(Supplier<SortedMap<NodeId, Long>> hints, Supplier<ClusterView> view, long deadlineNanos) {
    private static final long POLL_MILLIS = 20;
    /** If no hint was delivered for this long, the owners do not take them, and the node stops waiting. */
    private static final long MAX_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    void await() {
        long before = deliverable();
        long progressNanos = System.nanoTime();
        while (before > 0
                && System.nanoTime() - deadlineNanos < 0
                && System.nanoTime() - progressNanos < MAX_STALL_NANOS) {
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            long left = deliverable();
            if (left < before) {
                progressNanos = System.nanoTime();
            }
            before = left;
        }
    }

    /** The number of hints for owners that this node believes to be up. */
    private long deliverable() {
        ClusterView now = view.get();
        long deliverable = 0;
        for (var owner : hints.get().entrySet()) {
            deliverable += now.isWritable(owner.getKey()) ? owner.getValue() : 0;
        }
        return deliverable;
    }
}
