package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.coordinator.Admission;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets changes of one document that come at the same time share a version. While a version of the document is being
 * stored, further changes wait. Then one version carries out all of them. So a counter that many clients increment
 * costs few versions.
 *
 * <p>Only changes without a read before them take part: they are right whatever else the document holds.
 */
public final class SharedVersions {
    /** For each document of which a version is being stored: the changes that wait for that. */
    private final Map<Key, List<WaitingChange>> waiting = new HashMap<>();

    /**
     * Carries out a put, at once or with the next version.
     *
     * @return null if the put has begun; else why nothing was written
     */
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

    /** A put has written a version, and waits for W replicas. */
    void written(PutRequest request) {
        if (request.isShareable()) {
            waiting.putIfAbsent(request.key(), new ArrayList<>());
        }
    }

    /** Whether {@link #beginWaiting} begins another put. */
    boolean isAnyWaitingFor(PutRequest request) {
        return request.isShareable()
                && !waiting.getOrDefault(request.key(), List.of()).isEmpty();
    }

    /** Carries out the changes that wait for this put, because it has its outcome or takes too long. */
    void beginWaiting(PutRequest request, EventContext event, CoordinatorContext context) {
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
            change.begins();
            context.operations().stepped(change);
        }
        List<PutRequest> requests = changes.stream().map(WaitingChange::request).toList();
        PutOutcome.Failed refusal = PutOperation.start(PutRequest.together(requests), event, context);
        if (refusal == null) {
            return;
        }
        // The document may refuse only one of them.
        for (PutRequest request : requests) {
            PutOutcome.Failed own =
                    refusal.failure().isSameEverywhere() ? PutOperation.start(request, event, context) : refusal;
            if (own != null) {
                request.refuse(own, context.local(), event);
            }
        }
    }
}
