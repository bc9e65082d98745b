package dev.gramme.protocol.coordinator.list;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.report.MetricEvent;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Times the owners that one listing asks, and says when it should ask one more. */
final class PageHedge {
    private final RequestKind kind;
    private final CoordinatorContext context;
    private final SortedMap<NodeId, Long> askedNanos = new TreeMap<>();

    private long dueNanos = Operation.NEVER;

    /** The owner for whose silence another was asked. */
    private @Nullable NodeId overdue;

    PageHedge(RequestKind kind, CoordinatorContext context) {
        this.kind = kind;
        this.context = context;
        // Each request adds a fraction of a hedge to the budget.
        context.hedging().earn();
    }

    void asked(NodeId owner, EventContext event) {
        // A silent owner may be asked again. Its wait still counts from the first request.
        askedNanos.putIfAbsent(owner, event.nanos());
        dueNanos = event.nanosIn(event.cluster().sites().extraMillis(owner))
                + context.hedging().hedgeDelayNanos(kind, context.limits().replicaTimeoutMillis());
    }

    void answered(NodeId owner, Set<NodeId> silent, EventContext event) {
        // This node's own page needs no network, and would make the hedge delay too short for the others.
        if (!owner.equals(context.self())) {
            context.hedging().answered(kind, owner, askedNanos.getOrDefault(owner, event.nanos()), event);
        }
        // All but the overdue owner have answered. So it is slow by itself, and not in a general overload.
        // If that happens again soon, requests ask it last.
        if (overdue != null && silent.size() == 1 && silent.contains(overdue)) {
            context.hedging().overtaken(overdue, event.nanos());
        }
    }

    /**
     * Whether to ask one more owner now. If so, this spends a hedge from the budget, and notes one of the silent owners
     * as overdue. Which one matters little, since it is blamed only if all others answer.
     */
    boolean take(SortedSet<NodeId> silent, EventContext event) {
        if (silent.isEmpty()) {
            return false;
        }
        NodeId owner = silent.getFirst();
        if (!context.hedging().mayHedge(owner, askedNanos.getOrDefault(owner, event.nanos()), event.nanos())) {
            return false;
        }
        event.out().count(MetricEvent.GET_HEDGED);
        overdue = owner;
        return true;
    }

    void cancel() {
        dueNanos = Operation.NEVER;
    }

    long dueNanos() {
        return dueNanos;
    }
}
