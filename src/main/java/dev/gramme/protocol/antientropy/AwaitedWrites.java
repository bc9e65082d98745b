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

    /**
     * @param waiter is told when one of them is durable. All exchanges of a loop share it, so it passes the writes of
     *     the others to {@link #persisted} too
     */
    AwaitedWrites(WriteWaiter waiter) {
        this.waiter = waiter;
    }

    /**
     * A merge that changes nothing names the earlier write that it relies on, so the same id may come again. It is
     * awaited only once, because the {@link #waiter} needs to hear of it only once.
     */
    void add(List<WriteId> pendingWrites, Effects out) {
        for (WriteId writeId : pendingWrites) {
            if (writeIds.add(writeId)) {
                out.await(writeId, waiter);
            }
        }
    }

    /** Returns whether the exchange waited for this write. */
    boolean persisted(WriteId writeId) {
        return writeIds.remove(writeId);
    }

    boolean isEmpty() {
        return writeIds.isEmpty();
    }
}
