package dev.gramme.protocol.coordinator;

import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.replica.ReadResult;

/**
 * Measures the values that this node stores for a key. A request holds them in memory, so it charges their size to its
 * {@link Reservation} before it begins, and is refused if the node's memory limit has no room.
 */
public final class StoredSize {
    private StoredSize() {}

    /**
     * Returns 0 without a read if the request's memory is not counted, if the read would block the loop on a stalled
     * disk, or if this node does not own the key.
     */
    public static long of(Key key, Reservation memory, EventContext event, CoordinatorContext context) {
        int partition = event.cluster().partitionOf(key);
        if (memory.equals(Reservation.UNCOUNTED)
                || context.ownDisk().isBypassed(key, event.cluster())
                || !event.cluster().owns(context.self(), partition)) {
            return 0;
        }
        ReadResult own = context.local().read(partition, key, event.cluster());
        long bytes = 0;
        if (own != null) {
            for (Version sibling : own.state().siblings()) {
                bytes += sibling.content().value().size();
            }
        }
        return bytes;
    }
}
