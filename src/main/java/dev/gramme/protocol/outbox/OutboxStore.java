package dev.gramme.protocol.outbox;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.UnreadableException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Port: the outbox on disk. A pending update has a key of its own, the <em>entry</em>, such as the index entry to
 * update, and is filed under the partition of the value that caused it.
 *
 * <p>Only the data loop that handles a partition calls this for it. The interface only reads: updates are written
 * through the commit log, and show here from the loop's next event on.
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

    /**
     * Whether pending updates may have been lost with a damaged or missing file since the last call. Any data loop may
     * call this, and only one learns of each loss.
     */
    boolean takeLoss();
}
