package dev.gramme.storage.partition;

import dev.gramme.model.version.Visibility;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.memory.PackedMap;
import dev.gramme.storage.partition.names.Direction;
import dev.gramme.storage.partition.names.KeyPageScan;
import dev.gramme.storage.partition.names.NameSource;
import dev.gramme.storage.sstable.Section;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The keys or the records of a memtable, for one page of a listing. The memtable may change meanwhile: the
 * {@link LayeredReader} repeats the page if a flush may have taken a name away.
 */
final class RecentNames implements NameSource {
    private final RecentStates memtable;
    private final PackedMap names;
    private final Direction direction;
    private final boolean withStates;
    private final KeyPageScan.Request request;

    private @Nullable Iterator<PackedMap.Entry> entries;
    private PackedMap.@Nullable Entry current;
    private int entriesRead;

    RecentNames(RecentStates memtable, Section section, KeyPageScan.Request request) {
        this.memtable = memtable;
        this.request = request;
        this.names = section == Section.RECORDS ? memtable.rowKeysByName() : memtable.keysByName();
        this.direction = Direction.of(request.range());
        this.withStates = section == Section.RECORDS && request.withStates();
    }

    @Override
    public byte @Nullable [] next(byte[] position) {
        // The page mostly moves on by one name, so try a single step before a new search.
        if (entries != null && isBehind(position)) {
            step(entries);
        }
        if (entries == null || isBehind(position)) {
            entries = names.entries(position, direction == Direction.BACKWARDS, PackedMap.WHOLE)
                    .iterator();
            step(entries);
        }
        return current == null ? null : current.key();
    }

    private boolean isBehind(byte[] position) {
        return current != null && direction.hasPassed(current.key(), position);
    }

    private void step(Iterator<PackedMap.Entry> iterator) {
        current = iterator.hasNext() ? iterator.next() : null;
        entriesRead += current == null ? 0 : 1;
    }

    @Override
    public @Nullable Stored get(byte[] name) {
        if (current == null || !Arrays.equals(current.key(), name)) {
            return null;
        }
        byte[] rowKey = RecentStates.rowKeyIn(current.value());
        MemtableEntry entry = withStates ? whole(rowKey) : memtable.get(rowKey, MemtableEntry.HEADER_BYTES);
        // The header can't tell whether the key is listed, for example because a value may have expired, so the page
        // will need the state. With states, the whole entry was read already.
        if (entry != null && !withStates && entry.visibility() == Visibility.UNCERTAIN) {
            entry = whole(rowKey);
        }
        // A null entry has just been moved to the file.
        return entry == null ? null : new Stored(entry.visibility(), entry.digest(), entry::state);
    }

    private @Nullable MemtableEntry whole(byte[] rowKey) {
        // One byte more than the limit shows that the state exceeds it.
        MemtableEntry entry = memtable.get(rowKey, (int) Math.min(PackedMap.WHOLE, request.maxStateBytes() + 1L));
        request.checkStateBytes(entry == null ? 0 : entry.bytes().length);
        return entry;
    }

    @Override
    public int entriesRead() {
        return entriesRead;
    }
}
