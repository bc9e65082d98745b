package dev.gramme.protocol.replica;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Hashes;
import dev.gramme.model.version.VersionSet;
import java.util.BitSet;

/**
 * Sums up many states, so that the receiver of a file transfer can {@linkplain FileTransferStore.Filter#keepsAll accept
 * them} without reading them. Large SSTables store it, since format 17 of the data directory. Not thread-safe.
 */
public final class StateTraits {
    /** Actors are hashed into this many bits. A collision only makes the receiver read the states. */
    private static final int ACTOR_BITS = 1 << 16;

    private final BitSet actors = new BitSet();
    private long latestTime;
    private boolean hasRegisters;

    public void add(VersionSet state) {
        CausalContext context = state.context();
        for (int i = 0; i < context.size(); i++) {
            actors.set(bitOf(context.actor(i)));
        }
        context.ranges().forEach(range -> actors.set(bitOf(range.actor())));
        latestTime = Math.max(latestTime, state.latestTime());
        hasRegisters |= state.register() != null;
    }

    private static int bitOf(long actor) {
        return Math.floorMod(Hashes.mix(actor), ACTOR_BITS);
    }

    /**
     * False if no state's context names the actor. If one names the receiver's, the receiver has lost writes, and must
     * renew its actor.
     */
    public boolean mayHaveSeen(long actor) {
        return actors.get(bitOf(actor));
    }

    /**
     * The highest {@link VersionSet#latestTime}. If it is not in the past, the receiver's clock must advance beyond it.
     */
    public long latestTime() {
        return latestTime;
    }

    /**
     * Whether any state belongs to a strong key. That may have a lock or unsent changes, which the receiver must note
     * in its outbox.
     */
    public boolean hasRegisters() {
        return hasRegisters;
    }

    public Bytes encode() {
        ByteWriter out = new ByteWriter(64).int64(latestTime).flag(hasRegisters);
        actors.stream().forEach(out::count);
        return out.toBytes();
    }

    public static StateTraits decode(Bytes bytes) {
        ByteReader in = new ByteReader(bytes);
        StateTraits traits = new StateTraits();
        traits.latestTime = in.int64("a time");
        traits.hasRegisters = in.flag("whether there are registers");
        while (in.remaining() > 0) {
            traits.actors.set(in.count("an actor", ACTOR_BITS - 1));
        }
        return traits;
    }
}
