package dev.gramme.model.request;

import dev.gramme.model.ring.Key;

/**
 * A client's read of one key.
 *
 * @param memory the request's share of the node's heap. It is charged for the values that the read finds, and the read
 *     fails if they do not fit
 * @param precedesWrite whether a write follows within the same timeout. The read then waits at most half of it for
 *     owners that it can do without
 */
public record GetCommand(Key key, RequestOptions options, Reservation memory, boolean precedesWrite)
        implements KeyCommand {
    public GetCommand(Key key, RequestOptions options, Reservation memory) {
        this(key, options, memory, false);
    }

    public GetCommand(Key key, RequestOptions options) {
        this(key, options, Reservation.UNCOUNTED);
    }

    public static GetCommand before(PutCommand write) {
        return new GetCommand(write.key(), write.options(), Reservation.UNCOUNTED, /* precedesWrite= */ true);
    }

    public GetCommand within(Reservation other) {
        return new GetCommand(key, options, other, precedesWrite);
    }

    @Override
    public GetCommand withOptions(RequestOptions other) {
        return new GetCommand(key, other, memory, precedesWrite);
    }
}
