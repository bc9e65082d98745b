package dev.gramme.protocol.node;

import static dev.gramme.model.version.Hashes.mix;

import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.RequestOrigin;

/**
 * Gives out the ids of a data plane's requests. An id names the loop and the part of it that sends the request, so a
 * reply needs no table to find them.
 *
 * <p>A reply may arrive after this node was restarted. It must not match a request of the new run, because an
 * acknowledgement of another request could report a put as written. So each run begins at an id of its own.
 *
 * <p>The sequence number is in the lowest bits, because ids are the keys of hash tables. If they shared those bits,
 * their entries would form chains. A removed entry in the old generation then keeps its successors and their requests
 * alive, and each young collection has to copy them.
 */
public final class RequestIds {
    /** Leaves room for the origin and 2^16 loops in a positive long. */
    private static final int SEQUENCE_BITS = 44;

    private static final RequestOrigin[] ORIGINS = RequestOrigin.values();

    private final long loop;
    private long sequence;

    /** Begins a run. Its actors are renewed after an unclean stop; the time tells clean restarts apart. */
    RequestIds(int loop, long actor, long hintActor, Now now) {
        this.loop = loop;
        this.sequence = mix(mix(mix(actor) ^ hintActor) ^ now.wallMillis()) >>> (Long.SIZE - SEQUENCE_BITS);
    }

    long next(RequestOrigin origin) {
        sequence = (sequence + 1) & ((1L << SEQUENCE_BITS) - 1);
        return (loop * ORIGINS.length + origin.ordinal()) << SEQUENCE_BITS | sequence;
    }

    /** The loop that has sent the request with this id, if this run has. Any other id also maps to some loop. */
    public static int loopOf(long id, int loops) {
        return (int) (id >>> SEQUENCE_BITS) / ORIGINS.length % loops;
    }

    /** The part of a plane that has sent the request with this id. */
    public static RequestOrigin originOf(long id) {
        return ORIGINS[(int) (id >>> SEQUENCE_BITS) % ORIGINS.length];
    }
}
