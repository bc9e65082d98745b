package dev.gramme.protocol.tombstone.model;

import dev.gramme.model.version.VersionSet;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The disk of a node in the model. All writes are durable at once; the simulator covers logs that lose their last
 * writes.
 */
final class ModelDisk {
    /** The key of a hint, and the owner that it is for. */
    record HintKey(int key, int owner) implements Comparable<HintKey> {
        @Override
        public int compareTo(HintKey other) {
            return key != other.key ? Integer.compare(key, other.key) : Integer.compare(owner, other.owner);
        }
    }

    final SortedMap<Integer, VersionSet> store = new TreeMap<>();
    final SortedMap<HintKey, VersionSet> hints = new TreeMap<>();
    /** The fence of the last purge. */
    long purgedFence;
    /** The promise that nothing on this disk is older, apart from what it holds as an owner. */
    long promisedFence;

    ModelDisk copy() {
        ModelDisk copy = new ModelDisk();
        copy.store.putAll(store);
        copy.hints.putAll(hints);
        copy.purgedFence = purgedFence;
        copy.promisedFence = promisedFence;
        return copy;
    }

    VersionSet state(int key) {
        return store.getOrDefault(key, VersionSet.EMPTY);
    }

    void merge(int key, VersionSet state) {
        store.merge(key, state, VersionSet::merge);
    }

    void hint(HintKey hintKey, VersionSet state) {
        hints.merge(hintKey, state, VersionSet::merge);
    }

    /** All hints for the key, merged. */
    VersionSet hinted(int key) {
        VersionSet all = VersionSet.EMPTY;
        for (SortedMap.Entry<HintKey, VersionSet> hint : hints.entrySet()) {
            all = hint.getKey().key() == key ? all.merge(hint.getValue()) : all;
        }
        return all;
    }
}
