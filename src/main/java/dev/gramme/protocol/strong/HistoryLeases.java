package dev.gramme.protocol.strong;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import java.util.HashMap;
import java.util.Map;

/**
 * Stops a proposer that has not heard that a bucket's history was turned on, and so would not record its writes for it.
 * Owners that know of the history refuse its Accept, but that is too late: the proposer has accepted the state itself
 * by then, and a later round may adopt it. The history would then lack that write.
 *
 * <p>Such owners grant it no poll, so a won poll shows that it had missed no history when it opened the poll. That
 * gives it a lease on the bucket, and it proposes only commands that arrived before the lease ended. Without a lease it
 * begins with a Prepare, which informed owners refuse too. A request that begins a history waits until the leases of
 * absent members have ended.
 */
final class HistoryLeases {

    private static final int MAX_BUCKETS = 4_096;

    /** By bucket. Only for lookups. */
    private final Map<String, Long> endNanos = new HashMap<>();

    void pollWon(Key key, long openedNanos) {
        if (endNanos.size() > MAX_BUCKETS) {
            // Losing a lease is safe: the bucket's next round merely begins with a Prepare.
            endNanos.clear();
        }
        endNanos.merge(key.bucket(), openedNanos + ChangeStream.LEASE_MILLIS * EventContext.NANOS_PER_MILLI, Math::max);
    }

    /** Hidden buckets never have a history, and so need no lease. */
    boolean covers(Key key, long arrivedNanos) {
        return arrivedNanos < endNanos.getOrDefault(key.bucket(), Long.MIN_VALUE) || ClusterState.isAlwaysStrong(key);
    }
}
