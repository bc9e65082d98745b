package dev.gramme.protocol.changes;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.history.ValueChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answer to a client that reads one shard of a change stream, from a {@link Position} on. */
public sealed interface ChangesOutcome {
    /**
     * Whether the stream was turned off, and the reader has got the shard's last event. The APIs then tell the client
     * to stop, which would otherwise poll a closed shard forever.
     */
    default boolean isEnd() {
        return false;
    }

    /**
     * One event of a stream.
     *
     * @param at the position at which a reader gets this event
     * @param next where a reader goes on that has handled this event
     * @param wallMillis when the change was made; in a stream of keys, when it was published
     * @param value the present state of the key, or in a history its new one; null if the reader wants no values
     * @param change the old and the new version; null in a stream of keys
     */
    record Event(
            Key key,
            Position at,
            Position next,
            long wallMillis,
            GetOutcome.@Nullable Read value,
            @Nullable ValueChange change) {}

    /** The events, possibly none, and the position for the next read. */
    record Found(List<Event> events, Position next, boolean isEnd) implements ChangesOutcome {}

    /** The position is too old, events before it were lost, or its stream no longer exists. */
    record Gone(String detail) implements ChangesOutcome {}

    record Failed(Failure failure, String detail) implements ChangesOutcome {}
}
