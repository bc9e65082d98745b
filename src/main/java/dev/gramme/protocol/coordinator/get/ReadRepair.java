package dev.gramme.protocol.coordinator.get;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;

/**
 * Read repair (DeCandia et al. 2007, 5): when a {@link GetOperation} ends, the merged state goes to the owners that
 * answered with a stale one.
 */
final class ReadRepair {
    private ReadRepair() {}

    /**
     * Only owners are repaired: a node that stands in for one keeps only the hints that it was given.
     *
     * <p>A replica is not repaired if it only lacks versions so recent that their puts may still be delivering them. On
     * keys that are written often, most reads would otherwise send these versions a second time.
     *
     * @param merged the state to which all answers together amount
     * @param fence how recent the oldest answer is, by a number that grows with each purge of tombstones. A replica
     *     that has purged since refuses the repair, which could bring a deleted value back
     */
    static void repair(
            ReadAttempts attempts,
            int partition,
            Key key,
            VersionSet merged,
            PurgeFence fence,
            EventContext event,
            CoordinatorContext context) {
        long recentSinceMillis = event.now().wallMillis()
                - context.limits().replicaTimeoutMillis()
                - event.cluster().sites().roundTripMillis();
        for (int i = 0; i < attempts.all().size(); i++) {
            ReadAttempt attempt = attempts.all().get(i);
            boolean isOwner = event.cluster().owns(attempt.node, partition);
            if (!isOwner
                    || !attempt.isMerged()
                    || attempt.found.equals(merged)
                    || isBeingWritten(attempt.found, merged, recentSinceMillis)) {
                continue;
            }
            event.out().count(MetricEvent.READ_REPAIR);
            if (attempt.node.equals(context.self())) {
                context.local().repair(partition, key, merged, fence, event);
            } else {
                // No reply is awaited: the next read, or anti-entropy, repairs what this message does not.
                long id = event.nextId(key.bucket());
                event.out().send(attempt.node, new Message.ReplicaPut(id, key, merged, /* hintFor= */ null, fence));
            }
        }
    }

    /**
     * Whether {@code found} lacks versions, and the puts of all of them may still be in progress. A replica that has
     * all versions but differs otherwise, as in a renewed expiry, does not qualify, and is repaired.
     *
     * @param recentSinceMillis the put of a version from this wall-clock time or later may still be in progress
     */
    static boolean isBeingWritten(VersionSet found, VersionSet merged, long recentSinceMillis) {
        boolean isAnyMissing = false;
        for (Version version : merged.siblings()) {
            if (!found.context().covers(version.dot())) {
                if (HybridLogicalClock.millis(version.time()) < recentSinceMillis) {
                    return false;
                }
                isAnyMissing = true;
            }
        }
        return isAnyMissing;
    }
}
