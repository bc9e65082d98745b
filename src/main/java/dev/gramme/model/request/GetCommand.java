package dev.gramme.model.request;

import dev.gramme.model.ring.Key;

/**
 * A client's read of one key.
 *
 * @param memory the request's share of the node's heap. It is charged for the values that the read finds, and the read
 *     fails if they do not fit
 */
public record GetCommand(Key key, RequestOptions options, Reservation memory) implements KeyCommand {
    public GetCommand(Key key, RequestOptions options) {
        this(key, options, Reservation.UNCOUNTED);
    }

    public GetCommand within(Reservation other) {
        return new GetCommand(key, options, other);
    }

    @Override
    public GetCommand withOptions(RequestOptions other) {
        return new GetCommand(key, other, memory);
    }
}
