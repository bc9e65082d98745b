package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteDelta;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.StateDelta;
import org.jspecify.annotations.Nullable;

/**
 * Makes, applies and encodes {@linkplain StateDelta deltas}. A write to a strong key often changes a few bytes of a
 * large state. Messages and the commit log then carry only the difference from the previous state, with digests of
 * both, so that a delta is never applied to the wrong one.
 *
 * <p>The <i>base</i> is the previous state. A delta repeats the register's two ballots outside its edits, so that they
 * can be read without the base.
 */
public final class StateDeltas {
    /** Smaller states are always sent and logged whole, because an fsync writes a block anyway. */
    private static final int MIN_STATE_BYTES = 4 << 10;

    /** Two digests, two ballots and a length. */
    private static final int HEADER_BYTES = 64;

    private StateDeltas() {}

    /** Whether the state is large enough to be the base or the result of a delta. */
    public static boolean isLarge(VersionSet state) {
        return state.register() != null && StateCodec.sizeHint(state) >= MIN_STATE_BYTES;
    }

    /** Returns null if a delta would save little. */
    public static @Nullable StateDelta between(VersionSet base, VersionSet state) {
        if (!isLarge(base) || !isLarge(state)) {
            return null;
        }
        Bytes target = StateCodec.encode(state);
        Bytes edits = ByteDelta.between(StateCodec.encode(base), target, target.size() / 4);
        return edits == null ? null : delta(base, state, edits);
    }

    /** Returns a delta without edits, which stands for a state that the receiver should already have. */
    public static StateDelta naming(VersionSet state) {
        return delta(state, state, Bytes.EMPTY);
    }

    private static StateDelta delta(VersionSet base, VersionSet state, Bytes edits) {
        Register register = Register.of(state);
        return new StateDelta(
                StateDigest.of(base), StateDigest.of(state), register.accepted(), register.promised(), edits);
    }

    /** Returns the new state; null if {@code held} is neither the base nor the new state, or the delta is damaged. */
    public static @Nullable VersionSet apply(StateDelta delta, VersionSet held) {
        long digest = StateDigest.of(held);
        if (digest == delta.digest()) {
            return held;
        }
        if (digest != delta.baseDigest()) {
            return null;
        }
        try {
            VersionSet state = StateCodec.read(ByteDelta.apply(StateCodec.encode(held), delta.edits()));
            return StateDigest.of(state) == delta.digest() ? state : null;
        } catch (MalformedException damaged) {
            return null;
        }
    }

    /** Estimates how many bytes {@code delta} takes. */
    public static int sizeHint(StateDelta delta) {
        return HEADER_BYTES + delta.edits().size();
    }

    public static void write(ByteWriter out, StateDelta delta) {
        out.int64(delta.baseDigest()).int64(delta.digest());
        StrongCodec.writeBallot(out, delta.accepted());
        StrongCodec.writeBallot(out, delta.promised());
        out.bytes(delta.edits());
    }

    public static StateDelta read(ByteReader in) {
        return new StateDelta(
                in.int64("the digest of a base"),
                in.int64("the digest of a state"),
                StrongCodec.readBallot(in),
                StrongCodec.readBallot(in),
                in.bytes("a delta"));
    }
}
