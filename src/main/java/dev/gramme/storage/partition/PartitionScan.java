package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.storage.record.MemtableEntry;
import dev.gramme.storage.record.RecordCursor;
import dev.gramme.storage.record.RecordKeys;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a partition in the order of keys, from its memtable and its file.
 *
 * <p>The scan first copies at most a page from the memtable. Then it walks over these entries and the file side by
 * side, so a page costs what it holds, however large the partition is. It does not read the file's state where the
 * memtable has a newer one, because a checkpoint may be replacing it.
 *
 * @param <P> the page
 */
final class PartitionScan<P> implements LayeredRead<P> {
    /** Collects the entries of a page. */
    interface PageBuilder<P> {
        boolean isFull();

        /** Whether {@code key} and all keys behind it are not wanted. */
        boolean endsBefore(Key key);

        /** @param entry may be a removal, which takes no room on the page */
        void add(Key key, MemtableEntry entry);

        /** @param stored at the record of {@code key} */
        void add(Key key, RecordCursor stored);

        /** @param complete whether no wanted key follows */
        P build(boolean complete);
    }

    private record Recent(Key key, MemtableEntry entry) {}

    private final List<Recent> recent;
    private final boolean recentComplete;
    private final @Nullable Key after;
    private final Supplier<PageBuilder<P>> newPage;

    private PartitionScan(
            List<Recent> recent, boolean recentComplete, @Nullable Key after, Supplier<PageBuilder<P>> newPage) {
        this.recent = recent;
        this.recentComplete = recentComplete;
        this.after = after;
        this.newPage = newPage;
    }

    /** Copies a page of what follows {@code after} from the memtable. */
    static <P> PartitionScan<P> of(
            ConcurrentNavigableMap<Key, MemtableEntry> memtable,
            @Nullable Key after,
            Supplier<PageBuilder<P>> newPage) {
        Iterator<Map.Entry<Key, MemtableEntry>> following = (after == null ? memtable : memtable.tailMap(after, false))
                .entrySet()
                .iterator();
        List<Recent> recent = new ArrayList<>();
        PageBuilder<P> page = newPage.get();
        while (following.hasNext()) {
            if (page.isFull()) {
                return new PartitionScan<>(recent, false, after, newPage);
            }
            Map.Entry<Key, MemtableEntry> next = following.next();
            if (page.endsBefore(next.getKey())) {
                break;
            }
            recent.add(new Recent(next.getKey(), next.getValue()));
            page.add(next.getKey(), next.getValue());
        }
        return new PartitionScan<>(recent, true, after, newPage);
    }

    @Override
    public P withoutFile() {
        PageBuilder<P> page = newPage.get();
        recent.forEach(next -> page.add(next.key, next.entry));
        return page.build(recentComplete);
    }

    @Override
    public P withFile(PartitionFile file) {
        RecordCursor cursor = file.cursor(after == null ? new byte[0] : RecordKeys.after(after));
        PageBuilder<P> page = newPage.get();
        Key stored = next(cursor, page);
        int taken = 0;
        while (taken < recent.size() || stored != null) {
            if (page.isFull()) {
                return page.build(false);
            }
            int order = order(taken, stored);
            if (order <= 0) {
                Recent next = recent.get(taken++);
                page.add(next.key, next.entry);
            } else if (stored != null) {
                page.add(stored, cursor);
            }
            stored = order >= 0 ? next(cursor, page) : stored;
        }
        return page.build(recentComplete);
    }

    /** The file's next wanted key; null if there is none. */
    private static @Nullable Key next(RecordCursor cursor, PageBuilder<?> page) {
        byte[] record = cursor.next();
        Key key = record == null ? null : RecordKeys.key(record);
        return key == null || page.endsBefore(key) ? null : key;
    }

    /** Negative if the memtable's next key comes first, positive if the file's does, 0 if both are the same. */
    private int order(int taken, @Nullable Key stored) {
        if (stored == null) {
            return -1;
        }
        return taken == recent.size() ? 1 : recent.get(taken).key().compareTo(stored);
    }
}
