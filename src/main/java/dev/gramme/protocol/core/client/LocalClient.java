package dev.gramme.protocol.core.client;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Now;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Lets a node's own work, such as transactions and change streams, read and write keys as a client of this node would.
 * The runtime and the simulator implement it. It calls back once for each request, with the outcome and the current
 * time. Callbacks run one at a time, and never before the method has returned, so a caller is not re-entered while it
 * still counts the requests that it begins. When the node stops, requests fail.
 */
public interface LocalClient {
    void get(GetCommand command, BiConsumer<GetOutcome, Now> then);

    void put(PutCommand command, BiConsumer<PutOutcome, Now> then);

    void list(ListCommand command, BiConsumer<ListOutcome, Now> then);

    /** Calls back when this time has passed. */
    void after(int millis, Consumer<Now> then);
}
