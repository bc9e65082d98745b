package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.coordinator.SharedVersions;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.Message;

/** A change of a document that waits to share the next version: see {@link SharedVersions}. */
final class WaitingChange extends Operation {
    /**
     * Longer than a healthy cluster takes to store a version. Then the change is carried out concurrently with the
     * previous one.
     */
    private static final int MAX_WAIT_MILLIS = 100;

    private final PutRequest request;
    private final CoordinatorContext context;
    private final long endNanos;
    private boolean isOver;

    WaitingChange(long id, PutRequest request, EventContext event, CoordinatorContext context) {
        super(id, request.partition(), event.cluster().purgeFences().fence(request.partition()));
        this.request = request;
        this.context = context;
        this.endNanos = Math.min(event.nanosIn(MAX_WAIT_MILLIS), request.deadlineNanos());
    }

    PutRequest request() {
        return request;
    }

    /** The change is carried out now, by another operation. */
    void begins() {
        isOver = true;
    }

    @Override
    public Key onlyKey() {
        return request.key();
    }

    @Override
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
        // It has asked nobody.
    }

    @Override
    public void undeliverable(NodeId to, EventContext event) {
        // It has asked nobody.
    }

    @Override
    public void viewChanged(EventContext event) {
        // It waits only for the put before it.
    }

    @Override
    public void wake(EventContext event) {
        if (!isOver && event.nanos() >= endNanos) {
            context.sharedVersions().beginWaiting(request, event, context);
        }
    }

    @Override
    public long wakeNanos() {
        return endNanos;
    }

    @Override
    public boolean isFinished() {
        return isOver;
    }
}
