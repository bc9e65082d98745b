package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.coordinator.Admission;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.coordinator.SharedVersions;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link SharedVersions} with a queue for each document. A queue is opened when a change has been written
 * here and waits for its replicas ({@link #written}). Later changes of the document join it, each as a
 * {@link WaitingChange}. When the put has its outcome, {@link #beginWaiting} removes the queue and starts its changes:
 * one put for each group with the same quorum and similar deadlines.
 */
public final class WaitingChanges implements SharedVersions {
    /** For each document of which a version is being stored: the changes that wait for that. */
    private final Map<Key, List<WaitingChange>> waiting = new HashMap<>();

    @Override
    public PutOutcome.@Nullable Failed start(PutRequest request, EventContext event, CoordinatorContext context) {
        List<WaitingChange> others = request.isShareable() ? waiting.get(request.key()) : null;
        if (others == null || context.operations().isTogether()) {
            return PutOperation.start(request, event, context);
        }
        if (context.operations().isFull()) {
            return Admission.overloaded(event);
        }
        WaitingChange change =
                new WaitingChange(event.out().nextId(RequestOrigin.COORDINATOR), request, event, context);
        context.operations().add(change);
        context.operations().stepped(change);
        others.add(change);
        return null;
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

    private static void begin(List<WaitingChange> changes, EventContext event, CoordinatorContext context) {
        for (WaitingChange change : changes) {
            change.endWait();
            context.operations().stepped(change);
        }
        List<PutRequest> requests = changes.stream().map(WaitingChange::request).toList();
        PutOutcome.Failed refusal = PutOperation.start(PutRequest.together(requests), event, context);
        if (refusal == null) {
            return;
        }
        // If the document has refused the combined change, only one of its parts may be at fault. So each is tried
        // alone.
        for (PutRequest request : requests) {
            PutOutcome.Failed own =
                    refusal.failure().isSameEverywhere() ? PutOperation.start(request, event, context) : refusal;
            if (own != null) {
                request.refuse(own, context.local(), event);
            }
        }
    }
}
