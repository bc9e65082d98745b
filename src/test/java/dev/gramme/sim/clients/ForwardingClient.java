package dev.gramme.sim.clients;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.client.LocalClient;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Passes on all requests that a subclass does not change. */
public abstract class ForwardingClient implements LocalClient {
    private final LocalClient client;

    protected ForwardingClient(LocalClient client) {
        this.client = client;
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        client.get(command, then);
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        client.put(command, then);
    }

    @Override
    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        client.list(command, then);
    }

    @Override
    public void after(int millis, Consumer<Now> then) {
        client.after(millis, then);
    }
}
