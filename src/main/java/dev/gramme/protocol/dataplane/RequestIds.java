package dev.gramme.protocol.dataplane;

import static dev.gramme.model.version.Hashes.mix;

import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.RetiredBuckets;
import dev.gramme.protocol.message.RepairRequest;

/**
 * Gives out the ids of the requests that one data plane sends to other nodes. A reply repeats the id, which says where
 * to deliver it: the low 44 bits are a sequence number, and the bits above them encode the loop and the origin.
 *
 * <p>A reply may arrive after this node was restarted. It must not match a request of the new boot, because an
 * acknowledgement of another request could report a put as written. So each boot begins at an id of its own.
 *
 * <p>The sequence number is in the lowest bits, because ids are the keys of hash tables. Ids with equal low bits would
 * collide and form chains, which slows the garbage collector: a removed entry in the old generation keeps the rest of
 * its chain alive.
 */
public final class RequestIds {
    /** Leaves room for the origin and 2^16 loops below {@link RetiredBuckets#KNOWN}. */
    private static final int SEQUENCE_BITS = 44;

    private static final RequestOrigin[] ORIGINS = RequestOrigin.values();

    private final long loop;
    private long sequence;

    /**
     * Derives the first sequence number from values that differ between boots: the loop's two actors are new after a
     * crash, and the time tells clean restarts apart.
     */
    RequestIds(int loop, long actor, long hintActor, Now now) {
        this.loop = loop;
        this.sequence = mix(mix(mix(actor) ^ hintActor) ^ now.wallMillis()) >>> (Long.SIZE - SEQUENCE_BITS);
    }

    long next(RequestOrigin origin) {
        sequence = (sequence + 1) & ((1L << SEQUENCE_BITS) - 1);
        return (loop * ORIGINS.length + origin.ordinal()) << SEQUENCE_BITS | sequence;
    }

    /** The loop that has sent the request with this id, if this boot has. Any other id also maps to some loop. */
    public static int loopOf(long id, int loops) {
        // Senders set these two flags in the highest bits of an id. They are no part of the loop's number.
        return (int) ((id & ~RetiredBuckets.KNOWN & ~RepairRequest.OF_REBUILD) >>> SEQUENCE_BITS)
                / ORIGINS.length
                % loops;
    }

    /** The part of a plane that has sent the request with this id. */
    public static RequestOrigin originOf(long id) {
        // With two origins only the lowest of these bits counts, so the flags that loopOf() clears do no harm here.
        return ORIGINS[(int) (id >>> SEQUENCE_BITS) % ORIGINS.length];
    }
}
