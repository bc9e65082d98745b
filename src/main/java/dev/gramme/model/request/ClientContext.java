package dev.gramme.model.request;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Dot;
import org.jspecify.annotations.Nullable;

/**
 * The context that a client gets from a read and passes to its next write (Dynamo 4.1). Clients see it only as an
 * opaque token, which {@code protocol.codec.ContextToken} encodes.
 *
 * @param seen the versions that the client has seen
 * @param time the highest hybrid logical time that the client has seen of the key. Its next write gets a later one,
 *     whatever the coordinator's clock says
 * @param fastest the replica that answered the read first, and so is preferred as coordinator of the write; null if
 *     unknown
 * @param unexpired null unless the read has hidden expired content of a document. Then it is the part of {@code seen}
 *     whose content the client got, which is empty after a 404
 */
public record ClientContext(
        CausalContext seen,
        long time,
        @Nullable NodeId fastest,
        @Nullable CausalContext unexpired) {
    public static final ClientContext NONE = new ClientContext(CausalContext.EMPTY, 0, null);

    private static final int MAX_SHORT_ENTRIES = 32;

    /** The context of a read that has hidden nothing, or of a write. */
    public ClientContext(CausalContext seen, long time, @Nullable NodeId fastest) {
        this(seen, time, fastest, null);
    }

    public boolean isLong() {
        return seen.size() + seen.ranges().size() > MAX_SHORT_ENTRIES;
    }

    /**
     * Returns the least that a client needs after it has read or written that version. If the last write wins, the time
     * decides anyway. Other buckets need every actor, or a stale replica would keep a replaced value.
     */
    public ClientContext shortened(ConflictPolicy policy, Dot version) {
        if (policy != ConflictPolicy.LAST_WRITE_WINS) {
            return this;
        }
        CausalContext upTo = CausalContext.of(version);
        return new ClientContext(seen.covers(upTo) ? upTo : CausalContext.EMPTY.withDot(version), time, fastest);
    }

    /** Returns a context that covers both. */
    public ClientContext join(ClientContext other) {
        return new ClientContext(
                seen.join(other.seen),
                Math.max(time, other.time),
                fastest == null ? other.fastest : fastest,
                unexpired == null && other.unexpired == null ? null : shown().join(other.shown()));
    }

    private CausalContext shown() {
        return unexpired == null ? seen : unexpired;
    }
}
