package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.Key;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Remembers which keys were deleted lately, so that their tombstones can be purged (removed permanently) without
 * reading all data to find them. There is room for about fifty thousand keys, in memory only. Forgetting one is
 * harmless, because a periodic scan of the data finds all other tombstones. Partitions take turns. Not thread-safe.
 */
final class RecentDeletes {
    static final int MAX_BYTES = 8 << 20;
    /** Memory that a remembered key takes besides its name, estimated. */
    private static final int KEY_BYTES = 160;

    /** By partition and key, the time of the delete. The one that was deleted first comes first. */
    private final SortedMap<Integer, LinkedHashMap<Key, Long>> deleted = new TreeMap<>();

    private int bytes;
    /** The partition that had its turn last. */
    private int last = -1;

    void add(int partition, Key key, long wallMillis) {
        if (bytes + bytes(key) > MAX_BYTES) {
            return;
        }
        Map<Key, Long> keys = deleted.computeIfAbsent(partition, unused -> new LinkedHashMap<>());
        if (keys.remove(key) == null) {
            bytes += bytes(key);
        }
        keys.put(key, wallMillis);
    }

    private static int bytes(Key key) {
        return KEY_BYTES + key.sizeBytes();
    }

    /**
     * The partition whose turn it is, of those in which a key was deleted before {@code wallMillis}.
     *
     * @param isFree which partitions may be chosen
     * @return -1 if there is none
     */
    int next(long wallMillis, IntPredicate isFree) {
        int next = next(deleted.tailMap(last + 1), wallMillis, isFree);
        return next >= 0 ? next : next(deleted.headMap(last + 1), wallMillis, isFree);
    }

    private static int next(SortedMap<Integer, LinkedHashMap<Key, Long>> among, long wallMillis, IntPredicate isFree) {
        for (Map.Entry<Integer, LinkedHashMap<Key, Long>> each : among.entrySet()) {
            if (each.getValue().firstEntry().getValue() < wallMillis && isFree.test(each.getKey())) {
                return each.getKey();
            }
        }
        return -1;
    }

    /** Forgets and returns up to {@code max} keys of the partition that were deleted before {@code wallMillis}. */
    List<Key> take(int partition, long wallMillis, int max) {
        last = partition;
        List<Key> taken = new ArrayList<>();
        LinkedHashMap<Key, Long> keys = deleted.getOrDefault(partition, new LinkedHashMap<>());
        Iterator<Map.Entry<Key, Long>> oldest = keys.entrySet().iterator();
        while (oldest.hasNext() && taken.size() < max) {
            Map.Entry<Key, Long> next = oldest.next();
            if (next.getValue() >= wallMillis) {
                break;
            }
            taken.add(next.getKey());
            bytes -= bytes(next.getKey());
            oldest.remove();
        }
        if (keys.isEmpty()) {
            deleted.remove(partition);
        }
        return taken;
    }
}
