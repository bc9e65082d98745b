package dev.gramme.protocol.index;

import dev.gramme.model.ring.Key;
import org.jspecify.annotations.Nullable;

/** A debt while its loop tries to pay it. The disk has it too, unless it is not durable yet. */
final class Debt {
    /** @param partition of the value */
    record Id(int partition, Key entry) {}

    /** Hears how the next attempt to pay ends. */
    interface Watcher {
        void ended(boolean isDelivered);
    }

    final Id id;

    /** The state that is owed now. */
    EntryState owed;

    /** The latest state that is durable here and was not sent yet. */
    @Nullable
    EntryState unsent;

    /** The last state that the entry needs no longer. */
    @Nullable
    EntryState paid;

    /** Whether the debt waits in a queue, for answers or for a read. Its next attempt begins after that. */
    boolean isBusy;

    @Nullable
    Watcher watcher;

    Debt(Id id, EntryState owed) {
        this.id = id;
        this.owed = owed;
    }

    void tellWatcher(boolean isDelivered) {
        Watcher waiting = watcher;
        watcher = null;
        if (waiting != null) {
            waiting.ended(isDelivered);
        }
    }
}
