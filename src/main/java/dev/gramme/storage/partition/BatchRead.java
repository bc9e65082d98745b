package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.memory.PackedMap;
import dev.gramme.storage.partition.due.DueSlices;
import dev.gramme.storage.partition.due.SearchedPartition;
import dev.gramme.storage.sstable.DeadlineCause;
import dev.gramme.storage.sstable.EntryCursor;
import dev.gramme.storage.sstable.Snapshot;
import dev.gramme.storage.sstable.SstableEntry;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Reads many keys of a partition on a reader thread, for stubs, purges and the expiry of tables. Neighbours share the
 * read of their block. The small states then go into the loop's cache, so that neither the loop nor the next flush has
 * to read them again.
 */
final class BatchRead implements SearchedPartition {
    /**
     * Limits {@link #fetchAll}, because more would evict the first states from a small cache. A search limits its own
     * reads.
     */
    private static final int MAX_FETCHED_BYTES = 1 << 20;

    private final RecentStates memtable;
    private final @Nullable Snapshot file;
    private final Snapshot.@Nullable Lookups lookups;
    private final BiConsumer<byte[], MemtableEntry> cacheIfCurrent;
    private final List<Map.Entry<byte[], MemtableEntry>> fetched = new ArrayList<>();
    private long fetchedBytes;

    BatchRead(RecentStates memtable, @Nullable Snapshot file, BiConsumer<byte[], MemtableEntry> cacheIfCurrent) {
        this.memtable = memtable;
        this.file = file;
        this.lookups = file == null ? null : file.lookups();
        this.cacheIfCurrent = cacheIfCurrent;
    }

    @Override
    public EntryCursor deadlines(byte[] from, DeadlineCause cause, long wallMillis) {
        return file == null ? EntryCursor.EMPTY : DueSlices.of(file, from, cause, wallMillis);
    }

    @Override
    public Iterator<Recent> recentByToken(byte[] firstRowKey) {
        return lazily(
                // A VISIBLE state has only values that never expire, so it is never due for a purge or a stub. Null
                // says so, and saves decoding it. Any state with an expiry is UNCERTAIN or HIDDEN, and is read.
                memtable.byToken().entries(firstRowKey, /* backwards= */ false, MemtableEntry.HEADER_BYTES),
                header -> new MemtableEntry(header.value()).visibility() == Visibility.VISIBLE
                        ? null
                        : inMemtable(header.key()));
    }

    @Override
    public Iterator<Recent> recentByName(byte[] firstName, boolean withSortKey) {
        // An item's time to live is an attribute within its value, so here visible states must be read too.
        PackedMap names = withSortKey ? memtable.rowKeysByName() : memtable.keysByName();
        return lazily(
                names.entries(firstName, /* backwards= */ false, PackedMap.WHOLE),
                name -> inMemtable(RecentStates.rowKeyIn(name.value())));
    }

    private static Iterator<Recent> lazily(
            Iterable<PackedMap.Entry> entries, Function<PackedMap.Entry, @Nullable VersionSet> state) {
        return StreamSupport.stream(entries.spliterator(), false)
                .map(entry -> new Recent(entry.key(), () -> state.apply(entry)))
                .iterator();
    }

    /** Returns null if the memtable does not have the key. */
    private @Nullable VersionSet inMemtable(byte[] rowKey) {
        MemtableEntry newest = memtable.get(rowKey, PackedMap.WHOLE);
        return newest == null ? null : newest.state();
    }

    @Override
    public VersionSet read(byte[] rowKey, long wallMillis) {
        if (inMemtable(rowKey) instanceof VersionSet newest) {
            return newest;
        }
        SstableEntry entry = fetch(rowKey);
        return file == null || entry == null ? VersionSet.EMPTY : file.stateOrStubs(entry, wallMillis);
    }

    /** Reads the keys' states from the file. The partition's loop runs the result, which puts them into its cache. */
    Runnable fetchAll(List<Key> keys) {
        for (int i = 0; i < keys.size() && fetchedBytes < MAX_FETCHED_BYTES; i++) {
            fetch(StateKeys.of(keys.get(i)));
        }
        return this::keep;
    }

    private @Nullable SstableEntry fetch(byte[] rowKey) {
        SstableEntry entry = lookups == null ? null : lookups.find(rowKey);
        // Only a PLAIN entry is a whole state in the form that the cache holds. The others lack their large values, or
        // have an old encoding.
        if (entry != null && entry.kind() == SstableEntry.Kind.PLAIN) {
            fetched.add(Map.entry(rowKey, new MemtableEntry(entry.value())));
            fetchedBytes += entry.value().length;
        }
        return entry;
    }

    @Override
    public void keep() {
        fetched.forEach(each -> cacheIfCurrent.accept(each.getKey(), each.getValue()));
    }
}
