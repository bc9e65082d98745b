package dev.gramme.storage.log;

import dev.gramme.model.ring.Key;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys whose next state must be logged whole. If the log has refused the base of a delta, for example because the
 * disk was full, a crash may lose it although readers see it, and the delta would be useless. Thread-safe.
 */
final class RefusedBases {
    private static final int MAX_KEYS = 16_384;

    private final Set<Key> keys = new HashSet<>();

    /** If there were too many, no key is trusted until the node restarts. */
    private boolean hasOverflowed;

    synchronized void refused(List<Key> more) {
        hasOverflowed |= keys.size() + more.size() > MAX_KEYS;
        if (!hasOverflowed) {
            keys.addAll(more);
        }
    }

    synchronized void queued(List<Key> logged) {
        logged.forEach(keys::remove);
    }

    synchronized boolean containsAny(List<Key> some) {
        return hasOverflowed || some.stream().anyMatch(keys::contains);
    }
}
