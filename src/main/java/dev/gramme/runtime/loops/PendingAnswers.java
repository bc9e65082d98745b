package dev.gramme.runtime.loops;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The clients that wait for an answer from one {@link DataLoop}. The data plane knows a request only by its number;
 * this class maps that number back to the caller. It also keeps the {@link WaitObserver} informed.
 *
 * <p>Not thread-safe: only tasks of the loop use it.
 */
final class PendingAnswers {
    /** The callback for each unanswered request, by the request's number. */
    private final Map<Long, Consumer<?>> clients = new HashMap<>();

    private final WaitObserver waits;
    private @Nullable Runnable onIdle;

    PendingAnswers(DataPlane plane) {
        this.waits = new WaitObserver(plane, clients, System.nanoTime());
    }

    /** Registers the client of a request that the plane is about to handle. */
    void add(long request, DataEvent event, Consumer<?> client) {
        clients.put(request, client);
        if (event instanceof DataEvent.PutTogether batch) {
            collect(batch, request);
        }
    }

    /** Answers {@code request} when all puts of the batch have ended. */
    private void collect(DataEvent.PutTogether batch, long request) {
        SortedMap<Long, PutOutcome> outcomes = new TreeMap<>();
        for (DataEvent.Put put : batch.puts()) {
            Consumer<PutOutcome> client = outcome -> {
                outcomes.put(put.request(), outcome);
                if (outcomes.size() == batch.puts().size()) {
                    answer(request, List.copyOf(outcomes.values()));
                }
            };
            clients.put(put.request(), client);
        }
    }

    /** Must be called before the plane handles any event, because that event may end the wait of a request. */
    void eventBegins(DataEvent event, long queuedNanos, long nowNanos) {
        waits.eventBegins(event, queuedNanos, nowNanos);
    }

    long tickDueNanos(long nowNanos) {
        return waits.tickDueNanos(nowNanos);
    }

    /** Passes the outcome to the client of the request, if it has one. */
    void answer(long request, Object outcome) {
        // The plane answers each kind of event with the outcome that its client expects.
        @SuppressWarnings("unchecked")
        Consumer<Object> client = (Consumer<Object>) clients.remove(request);
        if (client instanceof TracedRequest<?> traced) {
            waits.answered(traced, outcome);
        }
        if (clients.isEmpty()) {
            waits.allAnswered();
        }
        if (client != null) {
            client.accept(outcome);
            notifyIfIdle();
        }
    }

    /** Runs {@code action} whenever no client waits any more, and at once if none waits now. */
    void whenIdle(Runnable action) {
        onIdle = action;
        notifyIfIdle();
    }

    private void notifyIfIdle() {
        if (clients.isEmpty() && onIdle != null) {
            onIdle.run();
        }
    }
}
