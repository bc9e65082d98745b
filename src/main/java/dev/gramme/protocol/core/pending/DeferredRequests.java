package dev.gramme.protocol.core.pending;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A queue for other nodes' requests to read a partition, for a transfer or for anti-entropy. Such background work is
 * throttled while clients need this node, so the requests wait here until its {@linkplain BackgroundBudget budget}
 * allows them, first come, first served. A new request replaces an earlier one from the same node about the same
 * partition: that node no longer waits for the earlier one. Not thread-safe.
 */
public final class DeferredRequests<R extends Message.PartitionRequest> {
    /** With a longer queue, the last requests would time out before their turn. */
    public static final int MAX_REQUESTS = 64;

    /** @param sinceNanos when the request came */
    public record Deferred<R>(NodeId from, R request, long sinceNanos) {
        /**
         * Whether the sender has given up, if it has sent the request with this timeout. Reading for it would then
         * spend the budget on a reply that nobody takes.
         */
        public boolean isAbandoned(long timeoutMillis, EventContext event) {
            long millis = timeoutMillis + event.cluster().sites().extraMillis(from);
            return event.nanos() - sinceNanos >= millis * EventContext.NANOS_PER_MILLI;
        }
    }

    private record Slot(NodeId from, int partition) {}

    private final SequencedMap<Slot, Deferred<R>> held = new LinkedHashMap<>();

    public boolean isEmpty() {
        return held.isEmpty();
    }

    /** Returns the request whose turn is next. */
    public R first() {
        return held.sequencedValues().getFirst().request();
    }

    /** @return false if too many requests wait already, and this one does not */
    public boolean add(NodeId from, R request, long nowNanos) {
        Slot slot = new Slot(from, request.partition());
        if (held.size() >= MAX_REQUESTS && !held.containsKey(slot)) {
            return false;
        }
        held.put(slot, new Deferred<>(from, request, nowNanos));
        return true;
    }

    /** Removes the first request. */
    public Deferred<R> removeFirst() {
        return held.sequencedValues().removeFirst();
    }

    /**
     * Removes the first request whose budget is open; null if there is none. A recovery has its own budget, and must
     * not queue behind other requests. Each budget is asked once at most, because it counts each refusal.
     */
    public @Nullable Deferred<R> removeAdmitted(Function<Deferred<R>, BackgroundBudget> budgetOf, long nowNanos) {
        List<BackgroundBudget> closed = new ArrayList<>();
        for (Deferred<R> each : held.values()) {
            BackgroundBudget budget = budgetOf.apply(each);
            if (!closed.contains(budget)) {
                if (budget.isOpen(nowNanos)) {
                    return held.remove(new Slot(each.from(), each.request().partition()));
                }
                closed.add(budget);
            }
        }
        return null;
    }

    /**
     * Removes the requests that have waited for {@code ageNanos} or longer. The caller tells their senders to ask
     * later, before those time out and take this node for silent.
     */
    public List<Deferred<R>> removeOlderThan(long ageNanos, long nowNanos) {
        if (held.isEmpty()) {
            return List.of();
        }
        List<Deferred<R>> old = held.values().stream()
                .filter(each -> nowNanos - each.sinceNanos() >= ageNanos)
                .toList();
        old.forEach(each -> held.remove(new Slot(each.from(), each.request().partition())));
        return old;
    }
}
