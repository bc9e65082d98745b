package dev.gramme.protocol.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The callbacks that wait for writes to the commit log. Each data loop has its own instance.
 *
 * <p>Mostly only the part that asked for the write waits for it. But if the same data arrives again before it is
 * durable, it is not written twice, and the second request waits for the first one's write. Not thread-safe.
 */
public final class WriteWaiters {
    /** The waiters for one write, in the order in which they came. While a disk stalls there may be thousands. */
    private static final class Several implements WriteWaiter {
        private final List<WriteWaiter> all = new ArrayList<>();

        @Override
        public void persisted(WriteId writeId, EventContext event) {
            all.forEach(waiter -> waiter.persisted(writeId, event));
        }

        @Override
        public boolean mayWaitForDisk() {
            return all.stream().anyMatch(WriteWaiter::mayWaitForDisk);
        }
    }

    private final Map<WriteId, WriteWaiter> byWrite = new HashMap<>();

    public void add(WriteId writeId, WriteWaiter waiter) {
        byWrite.merge(writeId, waiter, WriteWaiters::both);
    }

    private static WriteWaiter both(WriteWaiter known, WriteWaiter next) {
        if (known instanceof Several several) {
            several.all.add(next);
            return several;
        }
        Several two = new Several();
        two.all.add(known);
        two.all.add(next);
        return two;
    }

    /** Whether a callback that {@link #persisted} would run may itself block on the disk. */
    public boolean mayWaitForDisk(WriteId writeId) {
        WriteWaiter waiter = byWrite.get(writeId);
        return waiter != null && waiter.mayWaitForDisk();
    }

    /** Tells all who wait for the write that it is durable. */
    public void persisted(WriteId writeId, EventContext event) {
        WriteWaiter waiter = byWrite.remove(writeId);
        if (waiter != null) {
            waiter.persisted(writeId, event);
        }
    }
}
