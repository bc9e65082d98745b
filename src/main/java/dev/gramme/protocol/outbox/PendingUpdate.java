package dev.gramme.protocol.outbox;

import dev.gramme.model.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One piece of work that a write has caused and that must still reach other nodes: an index entry to update, or a
 * changed key to report to a change stream. It is stored in the outbox on disk, and this object tracks its progress in
 * a {@link DeliveryQueue}. The entry may get newer states while an older one is being sent, so it tracks the latest
 * state, the next one to send, and the last one that was delivered.
 */
public final class PendingUpdate {
    /**
     * @param partition of the value whose write has caused the update
     * @param entry the key of the index entry, or of the report to a stream
     */
    public record Id(int partition, Key entry) {}

    /** Hears how the next attempt to deliver it ends. */
    public interface Watcher {
        void ended(boolean isDelivered);
    }

    final Id id;

    /** The newest state that the entry must receive. */
    EntryState latest;

    /** The latest state that is durable here and was not sent yet. */
    @Nullable
    EntryState unsent;

    /** The last state whose delivery is settled. */
    @Nullable
    EntryState delivered;

    /** The time of the last state that was settled, even if a newer one had come by then. */
    long settledTime = Long.MIN_VALUE;

    /** Whether the update waits in a queue, for answers or for a read. Its next attempt begins after that. */
    boolean isBusy;

    /** Two passes of a partition may wait for the same marker: one that stores it, and one that removes it. */
    final List<Watcher> watchers = new ArrayList<>(0);

    PendingUpdate(Id id, EntryState latest) {
        this.id = id;
        this.latest = latest;
    }

    public Id id() {
        return id;
    }

    public EntryState latest() {
        return latest;
    }

    /** Returns the state for the attempt that begins now. */
    public EntryState takeUnsent() {
        EntryState state = Objects.requireNonNull(unsent);
        unsent = null;
        return state;
    }

    void tellWatchers(boolean isDelivered) {
        while (!watchers.isEmpty()) {
            watchers.removeFirst().ended(isDelivered);
        }
    }
}
