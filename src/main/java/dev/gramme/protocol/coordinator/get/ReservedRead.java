package dev.gramme.protocol.coordinator.get;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.GetRequest;
import dev.gramme.protocol.coordinator.StoredSize;
import dev.gramme.protocol.core.EventContext;

/**
 * Keeps concurrent gets of large values from exhausting the heap. This class wraps the callback of a get, and charges
 * the request's {@link Reservation} for the key's state. If there is no room, the callback gets
 * {@link GetOutcome#NO_MEMORY} in place of the value.
 *
 * <p>The size of a state is known only after it has been read. So each data loop holds one state at a time without a
 * reservation, and drops it within the same event if there is no room.
 */
public final class ReservedRead implements GetRequest.Requester {
    private final GetRequest.Requester requester;
    private final Reservation memory;
    private final boolean isDocument;
    /** The part of {@link #memory} that is charged for the state, so that it can be released alone. */
    private Reservation held = Reservation.UNCOUNTED;

    private long heldBytes;

    public ReservedRead(GetRequest.Requester requester, Reservation memory, ConflictPolicy policy) {
        this.isDocument = policy == ConflictPolicy.MERGE;
        this.requester = requester;
        this.memory = memory;
    }

    /** Reserves this state in place of a smaller one, and returns false if there is no room. */
    boolean reserve(VersionSet state) {
        return reserve(StateCodec.sizeHint(state));
    }

    private boolean reserve(long sizeBytes) {
        // A get calls this after each reply, mostly with the same merged state. If it released the charge each time,
        // another request could take the room.
        if (sizeBytes <= heldBytes) {
            return true;
        }
        held.release();
        held = memory.part();
        heldBytes = held.take(sizeBytes) ? sizeBytes : 0;
        return heldBytes > 0;
    }

    /**
     * Reserves what this node stores of a strong key, which it holds in memory while it compares it with the other
     * owners' replicas.
     */
    boolean reserveOwn(Key key, EventContext event, CoordinatorContext context) {
        return reserve(StoredSize.of(key, memory, event, context));
    }

    @Override
    public void answer(GetOutcome outcome, EventContext event) {
        if (outcome instanceof GetOutcome.Read read) {
            // A document's JSON is a copy of its state.
            long copiedBytes = isDocument ? StateCodec.sizeHint(read.versions()) : 0;
            requester.answer(
                    reserve(StateCodec.sizeHint(read.replicaState()) + copiedBytes) ? read : GetOutcome.NO_MEMORY,
                    event);
        } else {
            held.release();
            requester.answer(outcome, event);
        }
    }

    @Override
    public boolean getsOthersNext() {
        return requester.getsOthersNext();
    }
}
