package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Remembers the fences of the hints that this node has taken since it started. A hint from before a purge could bring a
 * deleted value back.
 *
 * <p>The fences matter only if the node learns that it has missed a purge, for example because its disk was restored.
 * It must then drop the hints that may be older than the purge, and can keep those that are known here to be newer. All
 * of this is in memory only, so hints from an earlier boot count as old.
 */
final class HintFences {
    /**
     * Up to this size, no entries are checked. An entry is made just before its hint is stored, so an immediate check
     * would find no hint and remove the entry.
     */
    static final int UNCHECKED_ENTRIES = 1_024;

    /**
     * Entries checked with each new hint, in turn. Those whose hint is gone are removed, so entries disappear faster
     * than new ones come.
     */
    static final int CHECKS_PER_HINT = 2;

    /** Hints beyond this number count like those found on the disk. */
    static final int MAX_ENTRIES = 65_536;

    private record HintFence(int partition, PurgeFence fence) {}

    /** The next entry to check comes first. */
    private final LinkedHashMap<Key, HintFence> hints = new LinkedHashMap<>();

    /**
     * Notes that a hint for the key is about to be stored.
     *
     * @param first whether there was no hint for the key before; an earlier one may be older
     * @param isKept whether there is any hint for a partition's key
     */
    void note(int partition, Key key, boolean first, PurgeFence fence, BiPredicate<Integer, Key> isKept) {
        for (int i = 0; i < CHECKS_PER_HINT && hints.size() > UNCHECKED_ENTRIES; i++) {
            checkNext(isKept);
        }
        if (first) {
            hints.remove(key);
            if (hints.size() < MAX_ENTRIES) {
                hints.put(key, new HintFence(partition, fence));
            }
        } else {
            // The new state is merged into an earlier hint, and the result is as old as its oldest part. If that hint
            // has no entry, its age is unknown, and must stay so.
            hints.computeIfPresent(key, (k, before) -> new HintFence(partition, PurgeFence.min(before.fence, fence)));
        }
    }

    private void checkNext(BiPredicate<Integer, Key> isKept) {
        Map.Entry<Key, HintFence> next = hints.pollFirstEntry();
        if (next != null && isKept.test(next.getValue().partition, next.getKey())) {
            hints.putLast(next.getKey(), next.getValue());
        }
    }

    /** Whether the hint for the key was taken in this boot, under this fence or higher ones. */
    boolean isAtLeast(Key key, PurgeFence fence) {
        HintFence known = hints.get(key);
        return known != null && known.fence.isAtLeast(fence);
    }

    /** Lets the hint for the key count as old. */
    void forget(Key key) {
        hints.remove(key);
    }

    void clear() {
        hints.clear();
    }
}
