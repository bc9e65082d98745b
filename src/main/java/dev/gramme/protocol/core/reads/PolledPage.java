package dev.gramme.protocol.core.reads;

import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundWork;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a background task read a page of a partition's keys on another thread, without the callback of
 * {@link DiskReads#readPage}. The task runs with each tick of its data loop's timer, and calls {@link #poll} until that
 * returns the page. If the ring or the partition has changed during the read, the next poll begins it again.
 */
public final class PolledPage<T> {
    private final BackgroundWork work;
    private boolean isWaiting;
    private int partitionOfPage;
    private @Nullable Supplier<T> page;

    public PolledPage(BackgroundWork work) {
        this.work = work;
    }

    /**
     * Takes the page that has been read of this partition. If there is none, begins to read it.
     *
     * @return null while the read is in flight
     * @throws UnreadableException if it has failed
     */
    public @Nullable T poll(int partition, Supplier<T> read, EventContext event) {
        // A page of another partition is left from before the task moved on, and is discarded.
        if (!isWaiting && (page == null || partitionOfPage != partition)) {
            isWaiting = true;
            page = null;
            partitionOfPage = partition;
            event.out().reads().readPage(partition, work, read, event, (found, at) -> ended(found), at -> ended(null));
        }
        Supplier<T> taken = page;
        page = null;
        return taken == null ? null : taken.get();
    }

    /** @param found null if the read must begin again */
    private void ended(@Nullable Supplier<T> found) {
        isWaiting = false;
        page = found;
    }
}
