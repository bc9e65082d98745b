package dev.gramme.protocol.codec;

import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.encoding.ByteDelta;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.encoding.SliceWriter;
import dev.gramme.model.encoding.Slices;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.StateDelta;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes, applies and encodes {@linkplain StateDelta deltas}. A write to a strong key or a document often changes a
 * few bytes of a large state, and a new sibling leaves the others alone. Messages and the commit log then carry only
 * the difference from the previous state, with digests of both, so that a delta is never applied to the wrong one.
 *
 * <p>The <i>base</i> is the previous state. A delta repeats the register's two ballots, or else the key's new version,
 * outside its edits, so that they can be read without the base.
 */
public final class StateDeltas {
    /** Smaller states are always sent and logged whole, because an fsync writes a block anyway. */
    private static final int MIN_STATE_BYTES = 4 << 10;

    /** The journal soon takes most of a small document, and a change leaves it alone. 0.9 expects no such delta. */
    private static final int MIN_DOCUMENT_BYTES = 1 << 10;

    /** Two digests, two ballots and a length. */
    private static final int HEADER_BYTES = 64;

    private StateDeltas() {}

    /** Whether this is a strong key or a document that is large enough to be the base or the result of a delta. */
    public static boolean isLarge(VersionSet state) {
        return (state.register() != null || hasDocument(state))
                && StateCodec.sizeHint(state)
                        >= (DocumentState.hasCurrentForm(state) ? MIN_DOCUMENT_BYTES : MIN_STATE_BYTES);
    }

    /** Whether a write that results in this state should try {@link #ofVersions}. 0.9 expects no delta of siblings. */
    public static boolean suits(VersionSet state, ClusterVersion version) {
        return isLarge(state) || (version.hasRisen() && hasLargeSiblings(state));
    }

    /** A single value has replaced all that its base had. */
    private static boolean hasLargeSiblings(VersionSet state) {
        return state.siblings().size() > 1 && hasLargeValues(state);
    }

    /** A stub has the digest of its value but other bytes, so a digest would not identify a base that has one. */
    private static boolean hasLargeValues(VersionSet state) {
        return StateCodec.sizeHint(state) >= MIN_STATE_BYTES && !hasDocument(state) && !state.hasStubs();
    }

    private static boolean hasDocument(VersionSet state) {
        for (int i = 0; i < state.siblings().size(); i++) {
            if (state.siblings().get(i).content().isOfDocument()) {
                return true;
            }
        }
        return false;
    }

    /** Like {@link #between}, but null for a strong key, whose deltas only its votes make. */
    public static @Nullable StateDelta ofVersions(VersionSet base, VersionSet state) {
        StateDelta delta = state.register() == null ? between(base, state) : null;
        // The states may differ only in the checksums of replaced values, which a digest leaves out. The receiver would
        // then take its old state for the new one, and skip the delta. So the whole state must be sent.
        return delta != null && delta.digest() == delta.baseDigest() && !state.equals(base) ? null : delta;
    }

    /**
     * Returns null if a delta would save little: a state is small, or they share less than a quarter of the new one.
     * Also null if only one of them has a register.
     */
    public static @Nullable StateDelta between(VersionSet base, VersionSet state) {
        boolean areLarge = (isLarge(base) && isLarge(state)) || (hasLargeSiblings(state) && hasLargeValues(base));
        if (!areLarge || (base.register() == null) != (state.register() == null)) {
            return null;
        }
        Slices from = encode(base);
        Slices to = encode(state);
        // One document continues the one before, so the parts can be compared in pairs. But a register may hold earlier
        // values, and several siblings may each continue any other.
        boolean isByParts = isOneDocument(base) && isOneDocument(state);
        List<Bytes> baseParts = isByParts ? from.ranges() : List.of();
        List<Bytes> parts = isByParts ? to.ranges() : List.of();
        Bytes edits = isByParts && baseParts.size() == parts.size()
                ? ByteDelta.between(baseParts, parts, to.size() / 4)
                : ByteDelta.between(List.of(from.toBytes()), List.of(to.toBytes()), to.size() / 4);
        return edits == null ? null : delta(base, state, edits);
    }

    private static boolean isOneDocument(VersionSet state) {
        return state.register() == null && state.siblings().size() == 1;
    }

    private static Slices encode(VersionSet state) {
        SliceWriter out = new SliceWriter();
        StateCodec.write(out, state);
        return out.toSlices();
    }

    /**
     * Returns a delta without edits, which stands for a state that the receiver should already have. A proposer repeats
     * a large Accept this way, so as not to send the whole state again.
     */
    public static StateDelta naming(VersionSet state) {
        return delta(state, state, Bytes.EMPTY);
    }

    private static StateDelta delta(VersionSet base, VersionSet state, Bytes edits) {
        long baseDigest = StateDigest.of(base);
        long digest = StateDigest.of(state);
        if (state.register() instanceof Register register) {
            return new StateDelta(baseDigest, digest, register.accepted(), register.promised(), edits);
        }
        // The delta names the version that it adds. If the replay of the commit log can't apply it, that dot tells a
        // file that is already further from one that has lost the write. A state can also change without a new version,
        // as when a merge only drops a sibling, and then the first one stands in.
        Version added = state.siblings().stream()
                .filter(sibling -> !base.context().covers(sibling.dot()))
                .findFirst()
                .orElse(state.siblings().getFirst());
        return StateDelta.ofVersions(baseDigest, digest, added, edits);
    }

    /** Returns the new state; null if {@code held} is neither the base nor the new state, or the delta is damaged. */
    public static @Nullable VersionSet apply(StateDelta delta, VersionSet held) {
        long digest = StateDigest.of(held);
        // This node has the new state already, as after a duplicate or a delta that only names it.
        if (digest == delta.digest()) {
            return held;
        }
        if (digest != delta.baseDigest()) {
            return null;
        }
        try {
            VersionSet state = StateCodec.read(ByteDelta.apply(encode(held), delta.edits()));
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
