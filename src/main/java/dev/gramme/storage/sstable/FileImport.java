package dev.gramme.storage.sstable;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.request.BucketPage;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.replica.FileTransferStore;
import dev.gramme.protocol.replica.StateTraits;
import dev.gramme.storage.file.CleanMark;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a partition's file on a new owner, from the pieces that another node's {@link FileExport} sends. A piece
 * alternates the place of a page (map and key) with the page's contents, which are stored unchanged. The last piece
 * ends with the manifest, which makes the SSTables valid.
 *
 * <p>After the last piece, {@link #check} reads the states, and removes those that this node must not take over without
 * a merge, such as locked keys. It skips an SSTable if its {@link StateTraits} show that there are none, and its size
 * shows that no page is missing. Not thread-safe.
 */
public final class FileImport {
    private final FileRewrite rewrite;
    private final PartitionFile file;

    /** By the number of their map. Small SSTables share a commit, because each commit costs an fsync. */
    private final SortedMap<Integer, PendingPages> pending = new TreeMap<>();

    /** By the number of a map, the size of its pages, as the SSTable's summary or the manifest counts it. */
    private final Map<Integer, Long> receivedBytes = new HashMap<>();

    /** Null until the check begins. */
    private @Nullable EntryCursor unchecked;

    /** The imported contents. It need not be closed, because the whole file is closed in the end. */
    private @Nullable Snapshot imported;

    private long keys;

    public FileImport(FileRewrite rewrite) {
        this.rewrite = rewrite;
        this.file = rewrite.file();
    }

    public void add(FileTransferStore.Piece piece) {
        List<Bytes> parts = piece.parts();
        for (int i = 0; i + 1 < parts.size(); i += 2) {
            add(FileExport.Place.decode(parts.get(i)), parts.get(i + 1));
        }
        if (piece.next().isEmpty()) {
            commit(empty -> manifest(new ByteReader(parts.getLast())));
            Snapshot whole = file.snapshot();
            imported = whole;
            keys = whole.buckets("", Integer.MAX_VALUE).stream()
                    .mapToLong(BucketPage.BucketSize::keys)
                    .sum();
        }
    }

    private void add(FileExport.Place place, Bytes page) {
        long pendingBytes =
                pending.values().stream().mapToLong(PendingPages::pendingBytes).sum();
        if (pendingBytes > 0 && pendingBytes + page.size() > PendingPages.PIECE_BYTES) {
            commit(UnaryOperator.identity());
        }
        byte[] key = place.key().array();
        pending.computeIfAbsent(place.map(), this::writer).add(key, page.array());
        if (place.map() == FileExport.VALUES) {
            receivedBytes.merge(place.map(), (long) page.size(), Long::sum);
        } else if (!Arrays.equals(key, Sstable.SUMMARY)) {
            receivedBytes.merge(place.map(), PendingPages.storedBytes(key, page.array()), Long::sum);
        }
    }

    private PendingPages writer(int map) {
        return map == FileExport.VALUES
                ? LargeValues.writer(file)
                : new PendingPages(file, Sstable.mapName(map), sstable -> {});
    }

    private void commit(UnaryOperator<Manifest> change) {
        file.commit(manifest -> {
            pending.values().forEach(PendingPages::put);
            pending.clear();
            return change.apply(manifest);
        });
    }

    private Manifest manifest(ByteReader in) {
        List<Sstable> sstables = new ArrayList<>();
        for (int left = in.count("runs", Integer.MAX_VALUE); left > 0; left--) {
            // The ids of SSTables in an empty file begin at 1, like the numbers of the maps.
            sstables.add(new Sstable(file.store(), file.newSstableId(), file.filters()));
        }
        return new Manifest(sstables, in.int64("a weight"), in.varint("an id"), in.varint("a size"), CleanMark.NONE);
    }

    /**
     * Reads about {@code maxBytes} more of the imported states, and removes the keys that {@code keeps} rejects.
     * Returns whether all have been read.
     */
    public boolean check(FileTransferStore.Filter keeps, int maxBytes) {
        Snapshot whole = Objects.requireNonNull(imported, "the last piece is missing");
        unchecked = unchecked == null ? statesToCheck(whole, keeps) : unchecked;
        for (long bytes = 0; bytes < maxBytes; ) {
            SstableEntry entry = unchecked.next();
            if (entry == null) {
                return true;
            }
            bytes += entry.key().length + entry.stateBytes();
            if (!entry.isRemoval() && !entry.isHeader()) {
                check(entry, whole, keeps);
            }
        }
        return false;
    }

    private EntryCursor statesToCheck(Snapshot whole, FileTransferStore.Filter keeps) {
        Manifest manifest = whole.manifest();
        boolean hasAllValues = receivedBytes.getOrDefault(FileExport.VALUES, 0L) == manifest.valueBytes();
        List<Sstable> sstables = new ArrayList<>();
        for (int map = 1; map <= manifest.sstables().size(); map++) {
            Sstable sstable = manifest.sstables().get(map - 1);
            boolean isComplete = hasAllValues
                    && receivedBytes.getOrDefault(map, 0L) == sstable.summary().storedBytes();
            if (!(isComplete && sstable.traits() instanceof StateTraits traits && keeps.keepsAll(traits))) {
                sstables.add(sstable);
            }
        }
        EntryCursor states = MergingCursor.over(sstables, Section.STATES.start());
        EntryCursor rows = MergingCursor.over(sstables, Section.RECORDS.start());
        return () -> states.next() instanceof SstableEntry state ? state : rows.next();
    }

    /**
     * Removes the entry's key if {@code keeps} rejects its newest state. The entry itself may be outdated: an SSTable
     * that the check skips may have replaced it, and its large values are gone then.
     */
    private void check(SstableEntry entry, Snapshot whole, FileTransferStore.Filter keeps) {
        Key key = entry.section() == Section.STATES
                ? StateKeys.key(entry.name())
                : IndexKeys.key(entry.name(), file.partitions());
        // Only a state without large values is sure to be readable. If it is fine but outdated, the newer one is in a
        // skipped SSTable or checked by itself.
        if (entry.kind() == SstableEntry.Kind.PLAIN && keeps.test(key, whole.state(entry))) {
            return;
        }
        byte[] rowKey = StateKeys.of(key);
        if (whole.read(rowKey) instanceof VersionSet newest && !keeps.test(key, newest)) {
            rewrite.add(rowKey, MemtableEntry.of(null));
            keys--;
        }
    }

    /**
     * About how many keys with a value {@link #check} has kept. It is at least 1, even for a file of tombstones,
     * because a file transfer reports 0 to say that it has installed nothing.
     */
    public long keys() {
        return Math.max(1, keys);
    }
}
