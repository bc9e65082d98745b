package dev.gramme.storage.partition;

import dev.gramme.storage.partition.files.KnownFiles;
import dev.gramme.storage.settings.StorageSettings;
import java.util.Arrays;

/**
 * One {@link StateCache} per data loop. Caches have no lock, so only that loop may use it.
 *
 * <p>Other threads can take states away from readers, when they find a file damaged. They can't touch the cache, so
 * they only count such losses, and the loop compares the counts before each use. Otherwise readers would see states
 * that are not stored, and those would never be fetched from another owner.
 */
final class LoopCaches {
    private final KnownFiles known;
    private final StateCache[] caches;
    /** By partition, the number of losses when its cached states were last forgotten. */
    private final int[] forgottenAt;

    LoopCaches(StorageSettings settings, KnownFiles known) {
        this.known = known;
        this.caches = new StateCache[settings.loops()];
        long bytesPerLoop = settings.memory().stateCacheBytes() / caches.length;
        Arrays.setAll(caches, loop -> new StateCache(bytesPerLoop, settings.partitions()));
        this.forgottenAt = new int[settings.partitions()];
    }

    /** Returns the cache of the partition's loop, after it has forgotten the partition if that may be stale. */
    StateCache of(int partition) {
        StateCache cache = caches[partition % caches.length];
        int now = known.losses(partition);
        if (now != forgottenAt[partition]) {
            forgottenAt[partition] = now;
            cache.forget(partition);
        }
        return cache;
    }
}
