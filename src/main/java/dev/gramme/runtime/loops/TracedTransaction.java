package dev.gramme.runtime.loops;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.LocalClient;
import dev.gramme.runtime.traffic.RequestTrace;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The client through which one transaction sends its commands. It attaches the {@link RequestTrace} of the HTTP request
 * to each put, so that the slow log shows where the transaction has waited. Not thread-safe.
 */
final class TracedTransaction implements LocalClient {
    private final LoopClient client;
    private final DataLoops loops;
    private final RequestTrace trace;
    private final long askedNanos;
    private boolean isQueued = true;

    TracedTransaction(LoopClient client, DataLoops loops, RequestTrace trace, long askedNanos) {
        this.client = client;
        this.loops = loops;
        this.trace = trace;
        this.askedNanos = askedNanos;
    }

    /** The transaction has been started or refused. */
    void leftQueue() {
        if (isQueued) {
            isQueued = false;
            trace.waited(Wait.QUEUE, askedNanos, System.nanoTime());
        }
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        leftQueue();
        client.await(loops.put(command, trace), then);
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        client.get(command, then);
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
