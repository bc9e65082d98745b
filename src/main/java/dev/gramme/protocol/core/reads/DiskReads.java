package dev.gramme.protocol.core.reads;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundWork;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Lets a data loop read this node's own replicas of keys without blocking: other threads wait for the disk while the
 * loop handles other events. A callback runs on the loop: at once if nothing has to be waited for, and otherwise in an
 * event of its own.
 *
 * <p>The default methods are for tests, and neither charge nor skip a read. {@code PlaneReads} overrides them all.
 */
public interface DiskReads {
    /**
     * The most pages that one background task of a data loop reads at a time. Its budget is charged for a page only
     * after the read, so without this limit it could begin any number at once.
     */
    int MAX_PAGES_OF_TASK = 4;

    /**
     * Brings the states of these keys into memory, in order, and up to a few MiB. This only saves time: {@code then}
     * reads them from the store as usual.
     */
    void load(List<Key> keys, EventContext event, Consumer<EventContext> then);

    /** The same for background work, which is charged for the bytes read. */
    default void load(BackgroundWork work, List<Key> keys, EventContext event, Consumer<EventContext> then) {
        load(keys, event, then);
    }

    /** Loads the key of a get, unless the disk stalls and the other owners can answer. {@code then} runs anyway. */
    default void loadFor(GetCommand get, EventContext event, Consumer<EventContext> then) {
        load(List.of(get.key()), event, then);
    }

    /**
     * Reads a page, a batch of one partition's keys. It shows each key as it was at some moment between this call and
     * {@code then}. Tombstones may be purged in between, so a message with the page must carry the
     * {@linkplain PurgeFences#fence fence} from before this call.
     *
     * @param lane the group of threads that reads
     * @param read runs on another thread, so it may use only immutable values and the thread-safe methods of a store
     * @param then gets a supplier that returns the page, or throws the {@link UnreadableException} of {@code read}
     * @param startOver runs instead if the ring has changed in the meantime, or if the partition was dropped, has lost
     *     data or was rebuilt after a loss. The page could then lack keys, and yet pass for an intact owner's
     */
    <T> void readPage(
            int partition,
            ReadLane lane,
            Supplier<T> read,
            EventContext event,
            BiConsumer<Supplier<T>, EventContext> then,
            Consumer<EventContext> startOver);

    /** The same for background work, which is charged for the bytes read. */
    default <T> void readPage(
            int partition,
            BackgroundWork work,
            Supplier<T> read,
            EventContext event,
            BiConsumer<Supplier<T>, EventContext> then,
            Consumer<EventContext> startOver) {
        readPage(partition, ReadLane.BACKGROUND, read, event, then, startOver);
    }

    /**
     * Runs a step in copying a whole partition from or to another node, on another thread.
     *
     * @param then runs in an event of its own, whatever has happened meanwhile. Its result is empty if the step has
     *     thrown an {@link UnreadableException}
     */
    <T> void runBulk(BackgroundWork work, Supplier<T> step, BiConsumer<Optional<T>, EventContext> then);
}
