package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.record.IndexKeys;
import dev.gramme.storage.record.MarkedVersions;
import dev.gramme.storage.record.MemtableEntry;
import dev.gramme.storage.record.RecordCursor;
import dev.gramme.storage.record.RecordFile;
import dev.gramme.storage.record.RecordKeys;
import dev.gramme.storage.record.SortedRecords;
import dev.gramme.storage.record.StoreCopy;
import dev.gramme.storage.record.WriteBuffers;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The file of one partition: its records in the order of keys, the leaves of the Merkle tree over them, and the index
 * that finds them by bucket and name.
 */
public final class PartitionFile {
    /** The map that holds the records. */
    public static final String STATES = "states";

    private final RecordFile file;
    private final LeafHashes leaves;
    private final KeyIndex index;
    private final RecordFile.Extent extentWhenOpened;

    private PartitionFile(RecordFile file, int partitions) {
        this.file = file;
        this.leaves = LeafHashes.of(file, partitions);
        this.index = KeyIndex.of(file);
        this.extentWhenOpened = file.extent();
    }

    /**
     * Opens the file at its newest version, or creates it.
     *
     * @param name by which H2 opens {@code path}
     * @param partitions Q
     * @throws StoreBrokenException if it can't be opened
     */
    public static PartitionFile open(Path path, String name, int partitions, WriteBuffers buffers) {
        return of(RecordFile.open(path, name, 0, STATES, buffers), partitions);
    }

    /**
     * Opens the file at {@code version}, as {@link RecordFile#open(Path, String, RecordFile.Extent, int, String,
     * WriteBuffers)}.
     */
    static PartitionFile open(Path path, String name, RecordFile.Extent version, int partitions, WriteBuffers buffers) {
        return of(RecordFile.open(path, name, version, 0, STATES, buffers), partitions);
    }

    private static PartitionFile of(RecordFile file, int partitions) {
        try {
            return new PartitionFile(file, partitions);
        } catch (RuntimeException | OutOfMemoryError damaged) {
            file.abandon();
            throw damaged instanceof StoreBrokenException broken
                    ? broken
                    : new StoreBrokenException(
                            "the file " + file.file() + " can't be opened: " + damaged.getMessage(), damaged);
        }
    }

    RecordFile.Extent extentWhenOpened() {
        return extentWhenOpened;
    }

    /** @see RecordFile#reading */
    <T> @Nullable T reading(Function<PartitionFile, @Nullable T> query) {
        return file.reading(() -> query.apply(this));
    }

    /** The key's state; null if there is none. */
    @Nullable
    public VersionSet read(byte[] key) {
        return RecordKeys.hasSortKey(key) ? file.sorted().read(IndexKeys.ofRecord(key)) : file.read(key);
    }

    /** The digest of the key's state; 0 if there is none. */
    long digest(byte[] key) {
        return file.digest(key);
    }

    public RecordCursor cursor(byte[] first) {
        return file.cursor(first);
    }

    /**
     * Changes the key's record, its leaf, and its entry in the index. The change stays in memory until {@link #commit}.
     */
    void put(Key key, MemtableEntry entry) {
        byte[] record = RecordKeys.of(key);
        RecordFile.Replaced before = key.isRecord() ? file.putSorted(record, entry) : file.put(record, entry);
        leaves.change(key.token(), before.digest(), entry.digest);
        if (!key.isRecord()) {
            index.change(record, before, entry);
        }
    }

    /** @see RecordFile#force */
    void force() {
        file.force();
    }

    /** @see RecordFile#countOnFrom */
    void countOnFrom(RecordFile.Extent replaced) {
        file.countOnFrom(replaced);
    }

    SortedRecords sorted() {
        return file.sorted();
    }

    KeyIndex index() {
        return index;
    }

    /**
     * Writes and forces all changes.
     *
     * @param number of the file, as in {@code checkpoint}
     * @see RecordFile#commit
     */
    RecordFile.Extent commit(int number, MarkedVersions marked) {
        marked.beforeCommit(number, file);
        return commit();
    }

    /** The same, for a file that is not in use yet. */
    RecordFile.Extent commit() {
        leaves.flush();
        return file.commit();
    }

    /**
     * The leaves of the Merkle tree, including changes that are not committed yet.
     *
     * @throws StoreBrokenException if they can't be read
     */
    public long[] leaves() {
        try {
            return leaves.copy();
        } catch (StoreBrokenException damaged) {
            throw damaged;
        } catch (RuntimeException damaged) {
            // From MVStore, or from the type that reads its pages.
            throw new StoreBrokenException(
                    "the leaves in " + file.file() + " can't be read: " + damaged.getMessage(), damaged);
        }
    }

    /** @see RecordFile#keepOldPages */
    void keepOldPages(int millis) {
        file.keepOldPages(millis);
    }

    long liveBytes() {
        return file.liveBytes();
    }

    /** The file's size. */
    long bytes() {
        return file.bytes();
    }

    RecordFile.Extent extent() {
        return file.extent();
    }

    /** @see RecordFile#copyTo */
    RecordFile.@Nullable Extent copyTo(String name, StoreCopy.Pace pace) {
        return file.copyTo(name, pace);
    }

    public void abandon() {
        file.abandon();
    }
}
