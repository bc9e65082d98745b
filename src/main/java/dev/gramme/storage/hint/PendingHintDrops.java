package dev.gramme.storage.hint;

import dev.gramme.storage.log.PersistCallback;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Counts the hints that readers no longer see, but whose drops still wait for the commit log. A crash would bring them
 * back. Thread-safe.
 */
public final class PendingHintDrops {
    /** Drops need no admission, so this bounds what they add to the queue of a log that waits for room. */
    static final int MAX_PENDING = 16_384;

    private final AtomicIntegerArray byPartition;
    private final AtomicInteger total = new AtomicInteger();

    PendingHintDrops(int partitions) {
        this.byPartition = new AtomicIntegerArray(partitions);
    }

    /** Counts a drop in each of these partitions. Returns their log entry's callback, which calls {@code done}. */
    public PersistCallback add(int[] partitions, PersistCallback done) {
        count(partitions, 1);
        return outcome -> {
            if (outcome == PersistCallback.Outcome.DURABLE) {
                count(partitions, -1);
            }
            done.persisted(outcome);
        };
    }

    private void count(int[] partitions, int sign) {
        for (int partition : partitions) {
            byPartition.addAndGet(partition, sign);
        }
        total.addAndGet(sign * partitions.length);
    }

    boolean hasAny(int partition) {
        return byPartition.get(partition) > 0;
    }

    boolean hasRoom() {
        return total.get() < MAX_PENDING;
    }
}
