package dev.gramme.protocol.changes;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.ValueChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of a read of a stream. */
public sealed interface ChangesOutcome {
    /** Whether the stream has ended, and the reader is behind the shard's last event. */
    default boolean isEnd() {
        return false;
    }

    /**
     * One event of a stream.
     *
     * @param at the event's own place
     * @param next where a reader goes on that has handled this event
     * @param value the present state of the key, or in a history its new one; null if the reader wants no values
     * @param change null in a stream of keys
     */
    record Event(
            Key key,
            Position at,
            Position next,
            long wallMillis,
            GetOutcome.@Nullable Read value,
            @Nullable ValueChange change) {}

    record Found(List<Event> events, Position next, boolean isEnd) implements ChangesOutcome {}

    /** The position is too old, events before it were lost, or its stream no longer exists. */
    record Gone(String detail) implements ChangesOutcome {}

    record Failed(Failure failure, String detail) implements ChangesOutcome {}
}
