package dev.gramme.storage.partition;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.memory.PackedMap;
import dev.gramme.storage.partition.PartitionMemtable.Layer;
import dev.gramme.storage.partition.files.PartitionFiles;
import dev.gramme.storage.partition.names.Gaps;
import dev.gramme.storage.partition.names.KeyPageScan;
import dev.gramme.storage.sstable.IntactStates;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads a partition's memtable and file together. A flush may move states from the first to the second at any moment,
 * and the order of reading makes sure that none is missed. It uses no cache, so any thread may call it.
 *
 * <p>Readers see the memtable's top {@link Layer}. After the partition was dropped, that layer hides the file until the
 * file is removed. The file's revision changes with each flush.
 */
final class LayeredReader {
    private final PartitionFiles files;
    private final PartitionMemtable[] memtables;
    private final LongAdder listedEntries = new LongAdder();

    LayeredReader(PartitionFiles files, PartitionMemtable[] memtables) {
        this.files = files;
        this.memtables = memtables;
    }

    /** Runs a read in two halves: {@code begin} copies what it needs of the memtable, and its result adds the file. */
    <P> P read(int partition, Function<Layer, LayeredRead<P>> begin) {
        PartitionMemtable memtable = memtables[partition];
        while (true) {
            Layer top = memtable.top();
            // A flush may move a state from the memtable to the file meanwhile. Reading the memtable first finds it in
            // at least one of them.
            LayeredRead<P> read = begin.apply(top);
            if (!top.hidesFile()) {
                // The query returns null if the partition has no file. The read then ends with the memtable alone.
                P found = files.query(partition, read::with);
                return found == null ? read.with(null) : found;
            }
            // The partition was dropped, so only the memtable counts. But if the top layer has changed, a checkpoint
            // may have moved its states to a new file, and the read starts again.
            if (top == memtable.top()) {
                return read.with(null);
            }
        }
    }

    /**
     * As {@link #read}, for a search that copies nothing at first, and looks at the memtable only after the file. It
     * would miss a state that a flush moves in between, so it is repeated if the file's revision has changed.
     */
    <P> P search(int partition, Function<RecentStates, LayeredRead<P>> begin) {
        while (true) {
            int revision = files.known().revision(partition);
            P found = read(partition, layer -> begin.apply(layer.states()));
            if (revision == files.known().revision(partition)) {
                return found;
            }
        }
    }

    /**
     * Reads a page of a listing. If a flush or a drop comes in between, it starts again with a smaller page, so that it
     * finishes on a slow disk too.
     */
    KeyPage list(int partition, KeyPageScan.Request request) {
        KeyPage page = null;
        for (int maxBytes = KeyPageScan.PAGE_BYTES; page == null; maxBytes = Math.ceilDiv(maxBytes, 2)) {
            page = tryToList(partition, request, maxBytes);
        }
        return page;
    }

    private @Nullable KeyPage tryToList(int partition, KeyPageScan.Request request, int maxBytes) {
        long gapBytes = files.context().settings().memory().gapBytes() / memtables.length;
        int revision = files.known().revision(partition);
        Layer top = memtables[partition].top();
        // The page may skip cached ranges of deleted names (gaps), and finds new ones. Each partition has an equal
        // share of the memory for them.
        try (Gaps.Visit visit = top.states().gaps().visit(files.known().losses(partition), gapBytes)) {
            LayeredRead<KeyPage> read = file -> {
                KeyPageScan scan = new KeyPageScan(
                        request, section -> new RecentNames(top.states(), section, request), file, visit);
                KeyPage found = scan.read(maxBytes);
                listedEntries.add(scan.entriesRead());
                return found;
            };
            KeyPage withFile = top.hidesFile() ? null : files.query(partition, read::with);
            KeyPage page = withFile == null ? read.with(null) : withFile;
            if (revision != files.known().revision(partition) || top != memtables[partition].top()) {
                return null;
            }
            // No flush or drop has hidden a name from the page, so the gaps that it has found may be cached.
            visit.commit();
            return page;
        }
    }

    long entriesReadByListings() {
        return listedEntries.sum();
    }

    /**
     * Returns the key's entry, which is a removal if the key is absent. Of a state in the file that is larger than
     * {@code maxBytes}, it returns only the header.
     */
    MemtableEntry entry(int partition, Key key, int maxBytes) {
        byte[] rowKey = StateKeys.of(key);
        return read(partition, layer -> {
            MemtableEntry newest = layer.states().get(rowKey, PackedMap.WHOLE);
            return file -> {
                MemtableEntry found = newest == null && file != null ? file.entry(rowKey, maxBytes) : newest;
                return found == null ? MemtableEntry.of(null) : found;
            };
        });
    }

    /** Reads a key from a damaged file, and returns what a salvage of the file would keep of it. */
    VersionSet intactState(int partition, Key key) {
        byte[] rowKey = StateKeys.of(key);
        return read(partition, layer -> {
            MemtableEntry newest = layer.states().get(rowKey, PackedMap.WHOLE);
            return newest != null
                    ? file -> newest.state()
                    : file -> file == null ? VersionSet.EMPTY : IntactStates.read(file, rowKey);
        });
    }
}
