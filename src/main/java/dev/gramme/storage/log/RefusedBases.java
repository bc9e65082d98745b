package dev.gramme.storage.log;

import dev.gramme.model.ring.Key;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys whose next state must be logged whole. The log has refused their last state, for example on a full disk, but
 * readers see it, so the next write may come as a delta against it. After a crash, a replay would find that delta
 * without its base. Thread-safe.
 */
final class RefusedBases {
    private static final int MAX_KEYS = 16_384;

    private final Set<Key> keys = new HashSet<>();

    /**
     * Set when a refused key could not be remembered. As that may be any key, all states are logged whole until the
     * node restarts.
     */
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
