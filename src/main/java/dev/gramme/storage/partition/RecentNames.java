package dev.gramme.storage.partition;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Visibility;
import dev.gramme.storage.record.MemtableEntry;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the first names of a range that a partition's memtable holds, in the order of the range.
 *
 * <p>Keys without a sort key lie only in the order of their tokens there. So the copy looks at all of the memtable,
 * which is never much, unless that holds none of them in the bucket.
 */
final class RecentNames {
    /** About as many as a page can look at. */
    private static final int MAX_NAMES = 4_096;

    private final TreeMap<FullName, MemtableEntry> entries;
    private @Nullable FullName end;

    private RecentNames(KeyRange range) {
        this.entries = new TreeMap<>(range.order());
    }

    /** @param partitions Q */
    static RecentNames of(PartitionMemtable.Layer memtable, KeyRange range, int maxKeys, int partitions) {
        RecentNames recent = new RecentNames(range);
        if (range.hasRecords() && !memtable.sorted().isEmpty()) {
            Key start = Key.of(range.bucket(), range.start(), partitions);
            recent.copyInOrder(
                    range.backwards()
                            ? memtable.sorted().headMap(start).descendingMap()
                            : memtable.sorted().tailMap(start),
                    range,
                    maxKeys);
        }
        if (!range.isOfOneKey() && memtable.buckets().containsKey(range.bucket())) {
            memtable.states().forEach((key, entry) -> {
                if (!key.isRecord() && range.contains(key)) {
                    recent.copy(key.fullName(), entry);
                }
            });
        }
        return recent;
    }

    private void copyInOrder(Map<Key, MemtableEntry> following, KeyRange range, int maxKeys) {
        int visible = 0;
        for (Map.Entry<Key, MemtableEntry> next : following.entrySet()) {
            if (!range.contains(next.getKey())) {
                return;
            }
            if (visible == maxKeys || entries.size() == MAX_NAMES) {
                end = next.getKey().fullName();
                return;
            }
            entries.put(next.getKey().fullName(), next.getValue());
            visible += next.getValue().visibility == Visibility.HIDDEN ? 0 : 1;
        }
    }

    private void copy(FullName name, MemtableEntry entry) {
        if (!endsBefore(name)) {
            entries.put(name, entry);
            if (entries.size() > MAX_NAMES) {
                end = entries.pollLastEntry().getKey();
            }
        }
    }

    Iterator<Map.Entry<FullName, MemtableEntry>> iterator() {
        return entries.entrySet().iterator();
    }

    /** Whether the memtable has names of the range that were not copied. */
    boolean isCut() {
        return end != null;
    }

    /** Whether the copy says nothing about this name. */
    boolean endsBefore(FullName name) {
        return end != null && entries.comparator().compare(name, end) >= 0;
    }
}
