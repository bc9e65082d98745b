package dev.gramme.protocol.core;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.core.reads.ReadLane;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The reads of a test whose store is in memory. */
final class ImmediateReads implements DiskReads {
    @Override
    public void load(List<Key> keys, EventContext event, Consumer<EventContext> then) {
        then.accept(event);
    }

    @Override
    public <T> void readPage(
            int partition,
            ReadLane lane,
            Supplier<T> read,
            EventContext event,
            BiConsumer<Supplier<T>, EventContext> then,
            Consumer<EventContext> startOver) {
        then.accept(read, event);
    }

    /** Runs the step, but never reports its end, for which there is no event. */
    @Override
    public <T> void runBulk(BackgroundWork work, Supplier<T> step, BiConsumer<Optional<T>, EventContext> then) {
        var unused = step.get();
    }
}
