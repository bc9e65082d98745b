package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what the versions of this boot have replaced, for the keys in which they have older siblings.
 *
 * <p>A quarantine removes those siblings, and one of them may exist only on this node's restored disk. If the remaining
 * context still covered what that sibling had replaced, it would erase those versions at the other owners, and their
 * successor would be gone too. A state does not say which sibling replaced what, so this class does.
 *
 * <p>Most keys need no entry: once a write has left only versions of this boot, these account for the whole context,
 * and any sibling that arrives later has a copy at its sender. A key for which there is no room keeps its whole context
 * too. Not thread-safe.
 */
final class CurrentBootReplacements {
    /** A node hears of a missed purge soon after its start, so the first entries stay when this is reached. */
    static final int MAX_BYTES = 1 << 20;

    /** Bounds the work of a write, which sorts the ranges of its key's entry. */
    private static final int MAX_RANGES = 256;

    private static final int ENTRY_BYTES = 256;
    private static final int BYTES_PER_ACTOR_OR_RANGE = 48;

    private final Predicate<Dot> isOfThisBoot;
    private final SortedMap<Key, CausalContext> entries = new TreeMap<>();
    private long bytes;

    CurrentBootReplacements(Predicate<Dot> isOfThisBoot) {
        this.isOfThisBoot = isOfThisBoot;
    }

    /**
     * Notes a new version, which has changed the key's state from {@code before} to {@code after}.
     *
     * @param seen the context with which it was {@linkplain VersionSet#put put}
     */
    void written(Key key, VersionSet before, CausalContext seen, VersionSet after) {
        CausalContext earlier = entries.get(key);
        forget(key);
        if (holdsOnlyThisBoot(after)) {
            return;
        }
        // An earlier write of this boot has left no entry, and a new one would omit what that write replaced.
        if (earlier == null && dotsOf(before).stream().anyMatch(isOfThisBoot)) {
            return;
        }
        List<Dot> left = dotsOf(after);
        List<Dot> dropped =
                dotsOf(before).stream().filter(dot -> !left.contains(dot)).toList();
        CausalContext replaced = (earlier == null ? seen : earlier.join(seen)).withDots(dropped);
        if (replaced.ranges().size() <= MAX_RANGES && bytes + sizeBytes(key, replaced) <= MAX_BYTES) {
            entries.put(key, replaced);
            bytes += sizeBytes(key, replaced);
        }
    }

    void forget(Key key) {
        CausalContext entry = entries.remove(key);
        bytes -= entry == null ? 0 : sizeBytes(key, entry);
    }

    /** Returns what the key's versions of this boot have replaced; null if its whole context counts. */
    @Nullable
    CausalContext replacedIn(Key key) {
        return entries.get(key);
    }

    private boolean holdsOnlyThisBoot(VersionSet state) {
        for (int i = 0; i < state.siblings().size(); i++) {
            if (!isOfThisBoot.test(state.siblings().get(i).dot())) {
                return false;
            }
        }
        return true;
    }

    private static List<Dot> dotsOf(VersionSet state) {
        return state.siblings().stream().map(Version::dot).toList();
    }

    private static long sizeBytes(Key key, CausalContext context) {
        long parts = context.size() + context.ranges().size();
        return ENTRY_BYTES + key.sizeBytes() + parts * BYTES_PER_ACTOR_OR_RANGE;
    }
}
