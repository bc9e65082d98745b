package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.coordinator.SharedVersions;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Implements {@link SharedVersions} with a queue for each document that is being replicated.
 *
 * <p>Only <i>shareable</i> requests take part: patches that do not depend on an earlier read. For each document:
 *
 * <ol>
 *   <li>The first change finds no queue, so its put begins at once.
 *   <li>That put writes its version at this node and calls {@link #written}, which opens an empty queue.
 *   <li>Later changes join the queue, each as a {@link WaitingChange}.
 *   <li>When the put has its outcome, or a change has waited too long, {@link #beginWaiting} removes the queue. Changes
 *       with the same quorum and similar deadlines become one put, which continues at step 2.
 * </ol>
 *
 * <p>Each data loop has its own instance. Not thread-safe.
 */
public final class WaitingChanges implements SharedVersions {
    /** For each document of which a version is being stored: the changes that wait for that. */
    private final Map<Key, List<WaitingChange>> waiting = new HashMap<>();

    @Override
    public boolean enqueue(PutRequest request, EventContext event, CoordinatorContext context) {
        List<WaitingChange> others = request.isShareable() ? waiting.get(request.key()) : null;
        // The puts of a client's batch (isTogether) must stay in step with each other, so none of them waits. Nor does
        // a change for which the table has no room: its own put then refuses it as overloaded.
        if (others == null
                || context.operations().isTogether()
                || context.operations().isFull()) {
            return false;
        }
        WaitingChange change =
                new WaitingChange(event.out().nextId(RequestOrigin.COORDINATOR), request, event, context);
        // As an operation, the change counts towards the limit on requests. stepped() sets the timer for its wait.
        context.operations().add(change);
        context.operations().stepped(change);
        others.add(change);
        return true;
    }

    @Override
    public void written(PutRequest request) {
        if (request.isShareable()) {
            waiting.putIfAbsent(request.key(), new ArrayList<>());
        }
    }

    @Override
    public boolean isAnyWaitingFor(PutRequest request) {
        return request.isShareable()
                && !waiting.getOrDefault(request.key(), List.of()).isEmpty();
    }

    @Override
    public void beginWaiting(PutRequest request, EventContext event, CoordinatorContext context) {
        List<WaitingChange> changes = request.isShareable() ? waiting.remove(request.key()) : null;
        if (changes == null) {
            return;
        }
        while (!changes.isEmpty()) {
            PutRequest first = changes.getFirst().request();
            List<WaitingChange> together = changes.stream()
                    .filter(other -> other.request().canShareWith(first))
                    .toList();
            changes.removeAll(together);
            begin(together, event, context);
        }
    }

    /**
     * Carries out the changes as one put, which answers all their clients. If it is refused, they are answered here.
     */
    private static void begin(List<WaitingChange> changes, EventContext event, CoordinatorContext context) {
        for (WaitingChange change : changes) {
            // Finishes the waiting operation, so that stepped() removes it.
            change.endWait();
            context.operations().stepped(change);
        }
        List<PutRequest> requests = changes.stream().map(WaitingChange::request).toList();
        PutOutcome.Failed refusal = PutOperation.start(PutRequest.together(requests), event, context);
        if (refusal == null) {
            return;
        }
        // A failure that is "the same everywhere" is caused by the request and not by this node. Only one of the
        // combined changes may be at fault then, so each is tried alone.
        for (PutRequest request : requests) {
            PutOutcome.Failed own =
                    refusal.failure().isSameEverywhere() ? PutOperation.start(request, event, context) : refusal;
            if (own != null) {
                request.refuse(own, context, event);
            }
        }
    }
}
