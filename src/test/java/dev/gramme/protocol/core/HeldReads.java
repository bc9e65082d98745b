package dev.gramme.protocol.core;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.core.reads.ReadLane;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Effects whose page reads and bulk steps end only when the test says so. */
public class HeldReads extends RecordingEffects implements DiskReads {
    private record Read(Consumer<EventContext> end, Consumer<EventContext> spoil) {}

    private final ArrayDeque<Read> held = new ArrayDeque<>();

    public void endNext(EventContext event) {
        held.remove().end.accept(event);
    }

    public void endAll(EventContext event) {
        while (!held.isEmpty()) {
            endNext(event);
        }
    }

    /** Makes a page read start over, or a bulk step fail. */
    public void spoilNext(EventContext event) {
        held.remove().spoil.accept(event);
    }

    @Override
    public DiskReads reads() {
        return this;
    }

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
        held.add(new Read(at -> then.accept(read, at), startOver));
    }

    @Override
    public <T> void runBulk(BackgroundWork work, Supplier<T> step, BiConsumer<Optional<T>, EventContext> then) {
        held.add(new Read(at -> then.accept(Optional.of(step.get()), at), at -> then.accept(Optional.empty(), at)));
    }
}
