package dev.gramme.sim.history;

import dev.gramme.model.request.ClientContext;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a client has seen of one key. The context comes from the store. The two sets come from the simulator,
 * which knows the true order of all writes.
 *
 * @param time highest hybrid logical time that the client received
 * @param versions numbers of all versions in the past (see {@link VersionLedger}); never changed
 * @param writes numbers of the {@link Write}s that made them; never changed
 * @param unexpired see {@link ClientContext#unexpired}
 */
public record CausalPast(
        CausalContext context,
        long time,
        @Nullable NodeId fastest,
        BitSet versions,
        BitSet writes,
        @Nullable CausalContext unexpired) {
    public static final CausalPast NOTHING = new CausalPast(CausalContext.EMPTY, 0, null, new BitSet(), new BitSet());

    public CausalPast(CausalContext context, long time, @Nullable NodeId fastest, BitSet versions, BitSet writes) {
        this(context, time, fastest, versions, writes, null);
    }

    public ClientContext clientContext() {
        return new ClientContext(context, time, fastest, unexpired);
    }

    /** Returns the union of both pasts. */
    public CausalPast join(CausalPast other) {
        ClientContext both = clientContext().join(other.clientContext());
        return new CausalPast(
                both.seen(),
                both.time(),
                both.fastest(),
                union(versions, other.versions),
                union(writes, other.writes),
                both.unexpired());
    }

    private static BitSet union(BitSet a, BitSet b) {
        BitSet both = (BitSet) a.clone();
        both.or(b);
        return both;
    }
}
