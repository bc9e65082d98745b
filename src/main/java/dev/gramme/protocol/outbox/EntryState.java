package dev.gramme.protocol.outbox;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.List;

/**
 * A statement about one entry. As a {@link VersionSet} it is a single version whose counter is the time, so the
 * ordinary merge keeps the later of two.
 *
 * @param time hybrid logical time, at least 1
 * @param expiresMillis when the value expires; 0 for never, and for an absent entry
 */
public record EntryState(long time, boolean isPresent, long expiresMillis) {
    /** Loses to every other state. So its sender reads the value before anything changes. */
    public static final EntryState DOUBTED = absent(1);

    private static final long ACTOR = 1;

    /** At the same time, an absent entry beats a lasting one, and that beats one that expires. */
    private static final int KINDS = 4;

    public EntryState {
        time = Math.clamp(time, 1, Long.MAX_VALUE / KINDS - 1);
    }

    public static EntryState absent(long time) {
        return new EntryState(time, false, 0);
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
                version.content().expiresMillis());
    }

    public VersionSet toVersionSet() {
        Dot dot = new Dot(ACTOR, time * KINDS + (!isPresent ? 2 : expiresMillis == 0 ? 1 : 0));
        Content content = isPresent ? Content.value(Bytes.EMPTY, "").withExpiry(expiresMillis) : Content.delete();
        return new VersionSet(CausalContext.EMPTY.withUpTo(dot), List.of(new Version(dot, time, content)));
    }

    /** Whether both say the same, at whatever time. */
    public boolean agreesWith(EntryState other) {
        return isPresent == other.isPresent && expiresMillis == other.expiresMillis;
    }

    /** Says the same, later than {@code other}. */
    public EntryState after(long other) {
        return time > other ? this : new EntryState(other + 1, isPresent, expiresMillis);
    }

    /** An entry of two siblings lasts as long as either. */
    public EntryState orLonger(EntryState other) {
        return expiresMillis == 0 || (other.expiresMillis != 0 && other.expiresMillis < expiresMillis) ? this : other;
    }
}
