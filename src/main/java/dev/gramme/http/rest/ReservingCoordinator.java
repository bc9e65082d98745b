package dev.gramme.http.rest;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.dataplane.Explanation;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.function.Function;

/**
 * Wraps the node's coordinator for one HTTP request, and attaches that request's memory reservation to each get and
 * put. A reservation is the request's account of heap memory: a value's size is charged to it when the value is read,
 * and the read fails if there is no room. The code that issues the commands then needs to know nothing about memory
 * limits.
 */
public final class ReservingCoordinator implements RequestCoordinator {
    private final RequestCoordinator coordinator;
    private final Function<GetCommand, Uni<GetOutcome>> gets;
    private final Function<PutCommand, Uni<PutOutcome>> puts;

    private ReservingCoordinator(
            RequestCoordinator coordinator,
            Function<GetCommand, Uni<GetOutcome>> gets,
            Function<PutCommand, Uni<PutOutcome>> puts) {
        this.coordinator = coordinator;
        this.gets = gets;
        this.puts = puts;
    }

    /** For a request about one key. The values that it reads stay charged until it ends. */
    public static RequestCoordinator ofOneKey(RequestCoordinator coordinator, Reservation memory) {
        return new ReservingCoordinator(
                coordinator,
                command -> coordinator.get(command.within(memory)),
                command -> coordinator.put(command.within(memory.part())));
    }

    /** For a batch. A value is charged only while its get or put runs, and {@link BatchWindow} limits their sum. */
    public static RequestCoordinator ofBatch(RequestCoordinator coordinator, Reservation memory) {
        BatchWindow window = new BatchWindow(memory);
        return new ReservingCoordinator(
                coordinator,
                command -> window.get(part -> coordinator.get(command.within(part))),
                command -> window.put(command, part -> coordinator.put(command.within(part))));
    }

    @Override
    public Uni<GetOutcome> get(GetCommand command) {
        return gets.apply(command);
    }

    @Override
    public Uni<PutOutcome> put(PutCommand command) {
        return puts.apply(command);
    }

    @Override
    public Uni<List<PutOutcome>> putTogether(List<PutCommand> commands) {
        return coordinator.putTogether(commands);
    }

    @Override
    public Uni<PutOutcome> renew(Renewal renewal) {
        return coordinator.renew(renewal);
    }

    @Override
    public Uni<ListOutcome> list(ListCommand command) {
        return coordinator.list(command);
    }

    @Override
    public Uni<Explanation> explain(Key key) {
        return coordinator.explain(key);
    }

    @Override
    public long nanoTime() {
        return coordinator.nanoTime();
    }

    @Override
    public Now now() {
        return coordinator.now();
    }
}
