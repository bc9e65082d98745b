package dev.gramme.storage.partition;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.storage.file.CheckpointFile;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The promised fence of each partition, which keeps old hints from bringing deleted values back: see
 * {@link dev.gramme.protocol.core.Mutation.PromiseFence}.
 *
 * <p>A promise says that hints were dropped, and the log has these drops before the promise. A checkpoint saves the
 * promises in the {@link CheckpointFile} before it deletes that part of the log. That file may hold a promise only once
 * the log is fsynced that far; otherwise a crash could keep the promise and bring back the hints. The log fsyncs
 * promises whatever durability is configured.
 */
public final class PromisedFences {
    /** Includes promises that the log has not fsynced yet. */
    private final AtomicLongArray highest;
    /** Only promises that the log has fsynced. */
    private final AtomicLongArray fsynced;

    /** @param saved by partition, as the checkpoint file has them */
    public PromisedFences(int partitions, SortedMap<Integer, PurgeFence> saved) {
        this.highest = new AtomicLongArray(partitions);
        this.fsynced = new AtomicLongArray(partitions);
        saved.forEach((partition, fence) -> {
            promise(partition, fence);
            fsynced(partition, fence);
        });
    }

    public PurgeFence of(int partition) {
        return PurgeFence.of(highest.get(partition));
    }

    public void promise(int partition, PurgeFence fence) {
        highest.accumulateAndGet(partition, fence.value(), Math::max);
    }

    /** The log has fsynced this promise. */
    public void fsynced(int partition, PurgeFence fence) {
        fsynced.accumulateAndGet(partition, fence.value(), Math::max);
    }

    /** The promises that the log has fsynced, by partition, without those that are 0. */
    public SortedMap<Integer, PurgeFence> fsynced() {
        SortedMap<Integer, PurgeFence> all = new TreeMap<>();
        for (int partition = 0; partition < fsynced.length(); partition++) {
            if (fsynced.get(partition) > 0) {
                all.put(partition, PurgeFence.of(fsynced.get(partition)));
            }
        }
        return all;
    }
}
