package dev.gramme.protocol.outbox;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.UnreadableException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Port: the {@link Outbox} on disk, which holds the pending updates of all its consumers. An update belongs to the
 * partition of the value that caused it, and only that partition's loop calls this. Writes become visible as described
 * at {@code ReplicaStore}.
 */
public interface OutboxStore {
    /** Whether the partition may have pending updates. Never waits for the disk. */
    boolean hasAny(int partition);

    /**
     * Returns the state of the entry's pending update; null if there is none.
     *
     * @throws UnreadableException if the outbox can't be read now
     */
    @Nullable
    VersionSet read(int partition, Key entry);

    /**
     * Returns entries that have a pending update, in a stable order; fewer than {@code limit} only at the end.
     *
     * @param after the last entry of the page before; null at the beginning
     * @throws UnreadableException if the outbox can't be read now
     */
    List<Key> list(int partition, @Nullable Key after, int limit);

    /** The number of pending updates in all partitions. From any thread. */
    long count();
}
