package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.coordinator.SharedVersions;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;

/**
 * A client's change of a document, such as an increment of a counter, that is queued in {@link WaitingChanges} because
 * an earlier put of the same document is still being replicated. When that put has its outcome, the queued changes are
 * written together as one version (see {@link SharedVersions} for why).
 *
 * <p>A waiting change sends no messages. It is an {@link Operation} so that it counts towards the loop's limit on
 * requests, and has a timer: if the earlier put takes too long, the timer starts the queued changes anyway. It never
 * answers the client; the {@link PutOperation} that takes over its request does.
 */
final class WaitingChange extends Operation {
    /**
     * The longest wait for the earlier put, which is more than a healthy cluster needs. After it, the two puts run
     * concurrently.
     */
    private static final Knob MAX_WAIT_MILLIS = new Knob("wait of a change for its key", 100, 1);

    private final PutRequest request;
    private final CoordinatorContext context;
    private final long waitUntilNanos;
    private boolean hasEndedWait;

    WaitingChange(long id, PutRequest request, EventContext event, CoordinatorContext context) {
        super(id, request.partition(), event.cluster().purgeFences().fence(request.partition()));
        this.request = request;
        this.context = context;
        this.waitUntilNanos = Math.min(event.nanosIn(event.knob(MAX_WAIT_MILLIS)), request.deadlineNanos());
    }

    PutRequest request() {
        return request;
    }

    /** Ends the wait, because a {@link PutOperation} is about to carry out the change. */
    void endWait() {
        hasEndedWait = true;
    }

    @Override
    public Key onlyKey() {
        return request.key();
    }

    @Override
    public void wake(EventContext event) {
        if (!hasEndedWait && event.nanos() >= waitUntilNanos) {
            context.sharedVersions().beginWaiting(request, event, context);
        }
    }

    @Override
    public long wakeNanos() {
        return waitUntilNanos;
    }

    @Override
    public boolean isFinished() {
        return hasEndedWait;
    }
}
