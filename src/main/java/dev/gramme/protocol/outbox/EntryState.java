package dev.gramme.protocol.outbox;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.List;

/**
 * The state of an index entry, the hidden key by which a secondary index finds one value: present or absent, as of some
 * time. It is a last-write-wins register. To be stored and replicated like any key, it is encoded as a
 * {@link VersionSet} with a single version. All such versions have the same writer ({@code ACTOR}) in their vector
 * clocks, and a counter that follows the time, so the ordinary merge of replicas keeps the later of two states.
 *
 * <p>Change streams queue their pending work in the same form, and use only the time and the projection.
 *
 * @param time hybrid logical time, at least 1
 * @param expiresMillis when the indexed value expires; 0 for never, and for an absent entry
 * @param projection the attributes of an item that the index shows; empty if the entry has no copy of them
 */
public record EntryState(long time, boolean isPresent, long expiresMillis, Bytes projection) {
    /**
     * An absence that loses to every other state. It is sent for an entry that seems to be wrong. The entry's replicas
     * answer that they hold a later state, which makes the sender read the indexed value from a majority before
     * anything changes.
     */
    public static final EntryState DOUBTED = absent(1);

    private static final long ACTOR = 1;

    /**
     * The counter is the time multiplied by this, plus a rank that breaks ties: an absent entry beats one that never
     * expires, and that beats one that does. Owners of a value may send such different states with the same time. With
     * one dot they would pass for copies of one version, and neither would replace the other.
     */
    private static final int KINDS = 4;

    public EntryState {
        // A dot's counter must be positive, and must not overflow when it is multiplied by KINDS.
        time = Math.clamp(time, 1, Long.MAX_VALUE / KINDS - 1);
    }

    public EntryState(long time, boolean isPresent, long expiresMillis) {
        this(time, isPresent, expiresMillis, Bytes.EMPTY);
    }

    public EntryState withProjection(Bytes other) {
        return new EntryState(time, isPresent, expiresMillis, other);
    }

    public static EntryState absent(long time) {
        return new EntryState(time, /* isPresent= */ false, /* expiresMillis= */ 0);
    }

    /** Returns {@link #DOUBTED} for an empty state. */
    public static EntryState of(VersionSet state) {
        if (state.siblings().isEmpty()) {
            return DOUBTED;
        }
        Version version = state.siblings().getFirst();
        return new EntryState(
                version.time(),
                !version.content().tombstone(),
                version.content().expiresMillis(),
                version.content().value());
    }

    public VersionSet toVersionSet() {
        Dot dot = new Dot(ACTOR, time * KINDS + (!isPresent ? 2 : expiresMillis == 0 ? 1 : 0));
        Content content = isPresent ? Content.value(projection, "").withExpiry(expiresMillis) : Content.delete();
        return new VersionSet(CausalContext.EMPTY.withUpTo(dot), List.of(new Version(dot, time, content)));
    }

    /** Whether both say the same, at whatever time. */
    public boolean agreesWith(EntryState other) {
        return isPresent == other.isPresent
                && expiresMillis == other.expiresMillis
                && projection.equals(other.projection);
    }

    /** Returns this state with a time that is later than {@code other}. */
    public EntryState after(long other) {
        return time > other ? this : new EntryState(other + 1, isPresent, expiresMillis, projection);
    }

    /** Returns the state that expires later. An entry that two siblings share lasts as long as either. */
    public EntryState orLonger(EntryState other) {
        return expiresMillis == 0 || (other.expiresMillis != 0 && other.expiresMillis < expiresMillis) ? this : other;
    }
}
