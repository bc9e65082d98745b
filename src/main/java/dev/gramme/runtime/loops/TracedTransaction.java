package dev.gramme.runtime.loops;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.runtime.traffic.RequestTrace;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Measures where one transaction waits, for the slow log of {@code gramme top}. This {@link LocalClient} passes
 * everything on to the real one, except for gets and puts, which it sends with the {@link RequestTrace} of the HTTP
 * request attached. Not thread-safe.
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

    /**
     * Charges the time so far to the queue of transactions that wait for their turn. Only the first call counts: at the
     * first put, or at the outcome if there was none.
     */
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
        client.awaitGet(loops.get(command, trace), then);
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
