package dev.gramme.model.request;

import dev.gramme.model.ring.Key;

/**
 * A client's read of one key.
 *
 * @param memory is charged for the state that the read finds
 */
public record GetCommand(Key key, RequestOptions options, Reservation memory) {
    public GetCommand(Key key, RequestOptions options) {
        this(key, options, Reservation.UNCOUNTED);
    }

    public GetCommand within(Reservation other) {
        return new GetCommand(key, options, other);
    }
}
