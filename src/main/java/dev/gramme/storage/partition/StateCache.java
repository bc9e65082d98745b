package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.storage.record.MemtableEntry;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the states that were read or written last, decoded, up to a number of bytes. Each data loop has one, so its
 * lock is hardly ever contended.
 */
final class StateCache {
    /** @param sequence higher than that of each entry that was put before */
    private record Cached(MemtableEntry entry, long sequence) {}

    private final LinkedHashMap<Key, Cached> entries = new LinkedHashMap<>(256, 0.75f, true);
    /** By partition, the sequence up to which its entries are void. */
    private final Map<Integer, Long> forgottenUpTo = new HashMap<>();

    /**
     * The last key that was read and had no state. If that was the beginning of a write, the write need not look for it
     * again.
     */
    private @Nullable Key absent;

    private final long capacityBytes;
    private long bytes;
    private long lastSequence;

    StateCache(long capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    synchronized @Nullable MemtableEntry get(Key key) {
        Cached cached = entries.get(key);
        if (cached == null) {
            return null;
        }
        Long until = forgottenUpTo.get(cached.entry.partition);
        if (until != null && cached.sequence <= until) {
            remove(key);
            return null;
        }
        return cached.entry;
    }

    /** The key has neither a record in its partition's file nor a state in memory. */
    synchronized void setAbsent(Key key) {
        absent = key;
    }

    /** Whether that is known of the key. */
    synchronized boolean isAbsent(Key key) {
        return absent != null && absent.equals(key);
    }

    synchronized void put(Key key, MemtableEntry entry) {
        absent = null;
        Cached before = entries.put(key, new Cached(entry, ++lastSequence));
        bytes += entry.bytes - (before == null ? 0 : before.entry.bytes);
        Iterator<Cached> eldest = entries.values().iterator();
        while (bytes > capacityBytes && eldest.hasNext()) {
            bytes -= eldest.next().entry.bytes;
            eldest.remove();
        }
    }

    synchronized void remove(Key key) {
        Cached before = entries.remove(key);
        bytes -= before == null ? 0 : before.entry.bytes;
    }

    /**
     * Forgets all states of a partition, without looking at them. A node drops a hundred partitions at the end of a
     * ring change, and clients would wait while it searched the whole cache for each. An entry goes when it is asked
     * for, or when it is the eldest.
     */
    synchronized void forget(int partition) {
        absent = null;
        forgottenUpTo.put(partition, lastSequence);
    }
}
