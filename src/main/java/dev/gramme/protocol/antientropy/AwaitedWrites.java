package dev.gramme.protocol.antientropy;

import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The writes to this node's disk that an anti-entropy {@link Exchange} waits for. The exchange stores the states that
 * it fetches from its peer, and must not end before they are durable.
 */
final class AwaitedWrites {
    private final WriteWaiter waiter;
    private final Set<WriteId> writeIds = new HashSet<>();
    private boolean hasFailed;

    /**
     * @param waiter is told when one of them has ended. All exchanges of a loop share it, so it passes the writes of
     *     the others to {@link #ended} too
     */
    AwaitedWrites(WriteWaiter waiter) {
        this.waiter = waiter;
    }

    /**
     * A merge that changes nothing names the earlier write that it relies on, so the same id may come again. It is
     * awaited only once, because the {@link #waiter} needs to hear of its end only once.
     */
    void add(List<WriteId> pendingWrites, Effects out) {
        for (WriteId writeId : pendingWrites) {
            if (writeIds.add(writeId)) {
                out.await(writeId, waiter);
            }
        }
    }

    /** Returns whether the exchange waited for this write. */
    boolean ended(WriteId writeId, boolean durable) {
        boolean isOurs = writeIds.remove(writeId);
        hasFailed |= isOurs && !durable;
        return isOurs;
    }

    boolean isEmpty() {
        return writeIds.isEmpty();
    }

    /**
     * Whether the disk has refused one of the writes. The exchange then ends as FULL: if it counted as having received
     * all, a rebuild could mark the partition as complete although a crash would lose those states.
     */
    boolean hasFailed() {
        return hasFailed;
    }
}
