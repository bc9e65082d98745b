package dev.gramme.protocol.dataplane.reads;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.core.reads.ReadLane;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.PlaneEffects;
import dev.gramme.protocol.replica.ReplicaStore;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the components of a data plane read from the disk without blocking it. This class turns a component's read into
 * a {@link DataEffect.Read}, which runs on another thread, and calls the component back in a later event. Not
 * thread-safe.
 *
 * <p>{@link #load} brings single keys into the cache, {@link #readPage} scans a part of a partition, and
 * {@link #runBulk} runs a step of copying a partition as a file. If the ring changes or the partition's data is lost
 * during the read of a page, the result is discarded and the component starts over. A page is passed on as a supplier,
 * which throws if the read has failed.
 */
public final class PlaneReads implements DiskReads {
    /** While so many pages are in flight, the loop reads further ones itself, and its queue holds back new requests. */
    static final int MAX_PAGES = 1_024;

    /**
     * These must stay the same while a page is read. Otherwise the page may lack keys that were dropped or lost during
     * the read, and yet be passed on as that of a complete owner.
     *
     * @param epoch changes when a ring change sends requests to other owners
     * @param generation changes when the store drops or replaces the partition's data
     * @param loss changes when the partition loses data or becomes complete again
     */
    private record Conditions(long epoch, int generation, long loss) {}

    private final ReplicaStore store;
    private final IncompletePartitions incompletePartitions;
    private final ParkedEvents parked;
    private final Supplier<PlaneEffects> effects;
    private int pagesInFlight;

    public PlaneReads(
            ReplicaStore store,
            IncompletePartitions incompletePartitions,
            ParkedEvents parked,
            Supplier<PlaneEffects> effects) {
        this.store = store;
        this.incompletePartitions = incompletePartitions;
        this.parked = parked;
        this.effects = effects;
    }

    @Override
    public void load(List<Key> keys, EventContext event, Consumer<EventContext> then) {
        load(/* work= */ null, keys, event, then);
    }

    @Override
    public void load(@Nullable BackgroundWork work, List<Key> keys, EventContext event, Consumer<EventContext> then) {
        if (parked.admits(new DataEvent.Loaded(then, /* get= */ null, work), keys, event, effects.get())) {
            then.accept(event);
        }
    }

    @Override
    public void loadFor(GetCommand get, EventContext event, Consumer<EventContext> then) {
        if (parked.admits(
                new DataEvent.Loaded(then, get, /* work= */ null), List.of(get.key()), event, effects.get())) {
            then.accept(event);
        }
    }

    @Override
    public <T> void readPage(
            int partition,
            ReadLane lane,
            Supplier<T> read,
            EventContext event,
            BiConsumer<Supplier<T>, EventContext> then,
            Consumer<EventContext> startOver) {
        readPage(partition, lane, /* work= */ null, read, event, then, startOver);
    }

    @Override
    public <T> void readPage(
            int partition,
            BackgroundWork work,
            Supplier<T> read,
            EventContext event,
            BiConsumer<Supplier<T>, EventContext> then,
            Consumer<EventContext> startOver) {
        readPage(partition, ReadLane.BACKGROUND, work, read, event, then, startOver);
    }

    private <T> void readPage(
            int partition,
            ReadLane lane,
            @Nullable BackgroundWork work,
            Supplier<T> read,
            EventContext event,
            BiConsumer<Supplier<T>, EventContext> then,
            Consumer<EventContext> startOver) {
        // A partition without a file is all in memory, so its read can't block.
        if (!store.hasFile(partition) || pagesInFlight >= MAX_PAGES) {
            then.accept(attempt(read), event);
            return;
        }
        pagesInFlight++;
        Conditions atStart = conditions(partition, event);
        effects.get().add(new DataEffect.Read(new PageRead<>(lane, work, read, (page, at) -> {
            pagesInFlight--;
            if (atStart.equals(conditions(partition, at))) {
                then.accept(page, at);
            } else {
                startOver.accept(at);
            }
        })));
    }

    @Override
    public <T> void runBulk(BackgroundWork work, Supplier<T> step, BiConsumer<Optional<T>, EventContext> then) {
        effects.get()
                .add(new DataEffect.Read(new PageRead<>(
                        ReadLane.BULK, work, step, (outcome, at) -> then.accept(unlessFailed(outcome), at))));
    }

    private static <T> Optional<T> unlessFailed(Supplier<T> outcome) {
        try {
            return Optional.of(outcome.get());
        } catch (UnreadableException alreadyReported) {
            return Optional.empty();
        }
    }

    private Conditions conditions(int partition, EventContext event) {
        return new Conditions(
                event.cluster().view().topology().epoch(),
                store.generation(partition),
                incompletePartitions.lossOf(partition));
    }

    /** Reads now, and returns a supplier of the outcome. */
    private static <T> Supplier<T> attempt(Supplier<T> read) {
        try {
            T page = read.get();
            return () -> page;
        } catch (UnreadableException failure) {
            return () -> {
                throw failure;
            };
        }
    }

    private static final class PageRead<T> extends DiskRead {
        private final ReadLane lane;
        private final @Nullable BackgroundWork work;
        private final Supplier<T> read;
        private final BiConsumer<Supplier<T>, EventContext> then;
        private @Nullable Supplier<T> page;

        PageRead(
                ReadLane lane,
                @Nullable BackgroundWork work,
                Supplier<T> read,
                BiConsumer<Supplier<T>, EventContext> then) {
            this.lane = lane;
            this.work = work;
            this.read = read;
            this.then = then;
        }

        @Override
        public ReadLane lane() {
            return lane;
        }

        @Override
        public @Nullable BackgroundWork work() {
            return work;
        }

        @Override
        public void run() {
            page = attempt(read);
        }

        @Override
        public void ended(EventContext event, PlaneEffects out) {
            then.accept(Objects.requireNonNull(page), event);
        }

        @Override
        public boolean mayWaitAtEnd() {
            return true;
        }
    }
}
