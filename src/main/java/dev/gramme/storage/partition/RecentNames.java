package dev.gramme.storage.partition;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.Visibility;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.memory.PackedMap;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The memtable's share of one page of a listing: a copy of its first entries in the wanted range of names.
 * {@link KeyPageScan} takes this copy before it reads the file, so a checkpoint that moves entries from the memtable to
 * the file meanwhile can't hide them.
 *
 * <p>The memtable lists records apart from other keys, and the copy merges both.
 */
final class RecentNames {
    /** About as many as a page can look at. */
    private static final int MAX_NAMES = 4_096;

    private final TreeMap<FullName, MemtableEntry> entries;
    private final RecentStates memtable;
    private final KeyRange range;
    /** The first name that a limit kept out of the copy; null if the copy covers the whole range. */
    private @Nullable FullName end;

    /** @param withStates whether the states of records are needed */
    RecentNames(RecentStates memtable, KeyRange range, int maxKeys, boolean withStates) {
        this.entries = new TreeMap<>(range.order());
        this.memtable = memtable;
        this.range = range;
        if (range.hasRecords()) {
            copy(memtable.recordsByName(), maxKeys, withStates);
        }
        if (!range.isOfOneKey()) {
            copy(memtable.keysByName(), maxKeys, false);
        }
    }

    private void copy(PackedMap names, int maxKeys, boolean withStates) {
        byte[] prefix = IndexKeys.prefix(range.bucket(), range.prefix());
        byte[] start = IndexKeys.of(range.bucket(), range.start());
        int copied = 0;
        int visible = 0;
        long bytes = 0;
        for (PackedMap.Entry next : names.entries(start, range.backwards(), PackedMap.WHOLE)) {
            FullName name = IndexKeys.startsWith(next.key(), prefix) ? IndexKeys.name(next.key()) : null;
            if (name == null || !range.contains(name) || endsBefore(name)) {
                return;
            }
            if (visible == maxKeys || copied == MAX_NAMES || bytes > KeyPageScan.PAGE_BYTES) {
                end = name;
                return;
            }
            byte[] record = RecentStates.recordIn(next.value());
            MemtableEntry entry = memtable.get(record, withStates ? PackedMap.WHOLE : MemtableEntry.HEADER_BYTES);
            if (entry != null && !withStates && entry.visibility() == Visibility.UNCERTAIN) {
                entry = memtable.get(record, PackedMap.WHOLE);
            }
            // A null entry has just been moved to the file, where the scan will find it.
            if (entry != null) {
                entries.put(name, entry);
                copied++;
                visible += entry.visibility() == Visibility.HIDDEN ? 0 : 1;
                bytes += entry.bytes().length;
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
