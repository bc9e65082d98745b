package dev.gramme.storage.run;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.replica.BulkStore;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a partition's file on a new owner, from the pieces that another node's {@link FileExport} sends. A piece
 * alternates the place of a page (map and key) with the page's contents, which are stored unchanged. The last piece
 * ends with the manifest, which makes the runs valid.
 *
 * <p>After the last piece, {@link #check} reads every state, and removes those that this node must not keep. Not
 * thread-safe.
 */
public final class FileImport {
    private final FileCopy copy;
    private final RunFile file;

    /** By the number of their map. Small runs share a commit, because each commit costs an fsync. */
    private final SortedMap<Integer, PendingPages> pending = new TreeMap<>();

    private EntryCursor unchecked = EntryCursor.EMPTY;

    /** The imported contents. It need not be closed, because the whole file is closed in the end. */
    private @Nullable Snapshot imported;

    private long keys;

    public FileImport(FileCopy copy) {
        this.copy = copy;
        this.file = copy.file();
    }

    public void add(BulkStore.Piece piece) {
        List<Bytes> parts = piece.parts();
        for (int i = 0; i + 1 < parts.size(); i += 2) {
            add(FileExport.Place.decode(parts.get(i)), parts.get(i + 1));
        }
        if (piece.next().isEmpty()) {
            commit(empty -> manifest(new ByteReader(parts.getLast())));
            Snapshot whole = file.snapshot();
            imported = whole;
            EntryCursor states = whole.cursor(Section.STATES.start(), false);
            EntryCursor records = whole.cursor(Section.RECORDS.start(), false);
            unchecked = () -> states.next() instanceof RunEntry state ? state : records.next();
        }
    }

    private void add(FileExport.Place place, Bytes page) {
        long pendingBytes =
                pending.values().stream().mapToLong(PendingPages::pendingBytes).sum();
        if (pendingBytes > 0 && pendingBytes + page.size() > PendingPages.PIECE_BYTES) {
            commit(UnaryOperator.identity());
        }
        pending.computeIfAbsent(place.map(), this::writer).add(place.key().array(), page.array());
    }

    private PendingPages writer(int map) {
        return map == FileExport.VALUES
                ? LargeValues.writer(file)
                : new PendingPages(file, BlockRun.mapName(map), run -> {});
    }

    private void commit(UnaryOperator<Manifest> change) {
        file.commit(manifest -> {
            pending.values().forEach(PendingPages::put);
            pending.clear();
            return change.apply(manifest);
        });
    }

    private Manifest manifest(ByteReader in) {
        List<BlockRun> runs = new ArrayList<>();
        for (int left = in.count("runs", Integer.MAX_VALUE); left > 0; left--) {
            // The ids of an empty file begin at 1, like the numbers of the maps.
            runs.add(new BlockRun(file.store(), file.newRunId(), file.filters()));
        }
        return new Manifest(runs, in.int64("a weight"), in.varint("an id"), in.varint("a size"));
    }

    /**
     * Reads about {@code maxBytes} more of the imported states, and removes the keys that {@code keeps} rejects.
     * Returns whether all have been read.
     */
    public boolean check(BiPredicate<Key, VersionSet> keeps, int maxBytes) {
        Snapshot whole = Objects.requireNonNull(imported, "the last piece is missing");
        for (long bytes = 0; bytes < maxBytes; ) {
            RunEntry entry = unchecked.next();
            if (entry == null) {
                return true;
            }
            bytes += entry.key().length + entry.stateBytes();
            if (entry.isRemoval() || entry.isHeader()) {
                continue;
            }
            Key key = entry.section() == Section.STATES
                    ? StateKeys.key(entry.name())
                    : IndexKeys.key(entry.name(), file.partitions());
            if (keeps.test(key, whole.state(entry))) {
                keys++;
            } else {
                copy.add(StateKeys.of(key), MemtableEntry.of(null));
            }
        }
        return false;
    }

    /** The number of keys that {@link #check} has kept. */
    public long keys() {
        return keys;
    }
}
