package dev.gramme.storage.sstable;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.BrokenFileException;
import dev.gramme.storage.file.CheckpointedVersions;
import dev.gramme.storage.file.CleanMark;
import dev.gramme.storage.file.FilterCache;
import dev.gramme.storage.file.HeldFile;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.file.StorageContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The file of one partition: an LSM tree inside an H2 MVStore. It holds SSTables, large values, and a
 * {@link Manifest} that lists the valid ones.
 *
 * <p>Readers use {@linkplain #snapshot snapshots}. One flush and one merge may write at the same time, if the
 * {@link Guard} lets them commit in turn. After a failure of either, the file must be {@linkplain #abandon abandoned}.
 */
public final class PartitionFile {
    /** Runs each commit, so that the file's user can take a lock and note the new version. */
    @FunctionalInterface
    public interface Guard {
        /** For a file that only one thread knows, and that a crash may destroy. */
        Guard NONE = (file, commit) -> commit.run();

        void around(PartitionFile file, Runnable commit);
    }

    /** The name of the store's own B-tree, which is empty. */
    public static final String STATES = "states";

    /** The size of MVStore's inner pages. */
    private static final int PAGE_BYTES = 4 << 10;
    /** The cache for the Bloom filters of a read-only file. It suffices for a reader that goes in token order. */
    private static final int READ_ONLY_FILTER_BYTES = 256 << 10;

    private final StateFile store;
    private final int partitions;
    private final FilterCache filters;
    private final Guard guard;

    private final AtomicLong lastSstableId;
    /** The removal markers that scans have passed since all SSTables were last merged. */
    private final LongAdder passedRemovals = new LongAdder();

    private volatile Snapshot current;
    /** The newest SSTable that a merge or rewrite in progress reads. Only newer ones may be merged meanwhile. */
    private volatile @Nullable Sstable newestReserved;

    private volatile LongConsumer onValueRemoved = id -> {};
    /**
     * True until the first commit, which removes the SSTables and values that an interrupted flush or merge has left.
     */
    private boolean mayHaveOrphans = true;

    private PartitionFile(StateFile store, int partitions, FilterCache filters, Guard guard, long markIfNew) {
        // Only an unfinished rewrite has negative versions. So this is a rewrite that has lost its last commits, and
        // may lack any part of the original's states.
        if (store.fileVersion().version() < 0) {
            throw new IllegalStateException("it has lost its end, and is at a version from before it was complete");
        }
        this.store = store;
        this.partitions = partitions;
        this.filters = filters;
        this.guard = guard;
        Manifest manifest = Manifest.read(store, filters, markIfNew);
        this.lastSstableId = new AtomicLong(
                manifest.sstables().stream().mapToLong(Sstable::id).max().orElse(0));
        this.current = new Snapshot(store, manifest, passedRemovals);
        // MVStore need not keep old pages by age: open snapshots and protectCheckpointedVersion protect those still
        // needed.
        store.keepOldPages(0);
    }

    /** Opens the file for writing at {@code version}, or at its newest version if it doesn't have that one. */
    public static PartitionFile open(Path path, StateFile.FileVersion version, StorageContext context, Guard guard) {
        StateFile store = StateFile.open(
                path,
                context.disk().storeName(path),
                version,
                /* cacheMegabytes= */ 0,
                PAGE_BYTES,
                STATES,
                context.buffers());
        store.cacheInnerPagesIn(context.innerPages());
        return of(
                store,
                context.partitions(),
                context.filters(),
                guard,
                context.cleanMark().current());
    }

    /**
     * Opens the file for reading only, even if it is open already. Returns null if nothing was ever committed to it.
     *
     * @param partitions Q
     */
    public static @Nullable PartitionFile openReadOnly(Path path, ReadOnlyStoreFile bytes, int partitions) {
        StateFile store = StateFile.openReadOnly(path, bytes, STATES);
        return store == null
                ? null
                : of(store, partitions, new FilterCache(READ_ONLY_FILTER_BYTES), Guard.NONE, CleanMark.NONE);
    }

    /** Returns the SSTables of a store, whatever its own B-tree holds. They are valid until the store is closed. */
    public static Snapshot sstablesIn(StateFile store, int partitions) {
        return store.checked(() -> new PartitionFile(
                        store, partitions, new FilterCache(READ_ONLY_FILTER_BYTES), Guard.NONE, CleanMark.NONE)
                .snapshot());
    }

    private static PartitionFile of(StateFile store, int partitions, FilterCache filters, Guard guard, long markIfNew) {
        try {
            // A start converts the files of earlier releases. So this one was damaged, or replaced by an old copy.
            if (store.fileVersion().rows() > 0) {
                throw new IllegalStateException("it has states outside its SSTables");
            }
            return new PartitionFile(store, partitions, filters, guard, markIfNew);
        } catch (RuntimeException | OutOfMemoryError damaged) {
            store.abandon();
            throw damaged instanceof StoreBrokenException broken
                    ? broken
                    : new BrokenFileException(store.file(), "can't be opened: " + damaged.getMessage(), damaged);
        }
    }

    /**
     * The underlying file. It stays within this package, because a direct write would bypass the Merkle leaves and the
     * key index, which {@link Flush} keeps in step with the states.
     */
    StateFile store() {
        return store;
    }

    public HeldFile held() {
        return store.held();
    }

    /** The version of the last commit. */
    public StateFile.FileVersion fileVersion() {
        return store.fileVersion();
    }

    /** Whether the file is too short to hold this version. */
    public boolean endsBefore(StateFile.FileVersion version) {
        return store.endsBefore(version);
    }

    /** The size of the file, including obsolete pages. */
    public long bytes() {
        return store.bytes();
    }

    /** How many bytes were written to the file since it was opened. */
    public long writtenBytes() {
        return store.writtenBytes();
    }

    /** The names of all maps in the file, including those of unfinished SSTables. */
    public Set<String> mapNames() {
        return store.mapNames();
    }

    /** Fsyncs the file. */
    public void fsync() {
        store.fsync();
    }

    /** Returns the exception for a thread that finds this file closed by another. */
    public StoreBrokenException closed() {
        return store.closed();
    }

    /** Keeps the next commit from overwriting the version that a start after a crash would open. */
    public void protectCheckpointedVersion(CheckpointedVersions checkpointed, int partition) {
        checkpointed.beforeCommit(partition, store);
    }

    int partitions() {
        return partitions;
    }

    FilterCache filters() {
        return filters;
    }

    long newSstableId() {
        return lastSstableId.incrementAndGet();
    }

    /** The contents after the last commit. The caller must close it. */
    public Snapshot snapshot() {
        Snapshot snapshot = current;
        // This fails only if a commit has just replaced and released the snapshot.
        while (!snapshot.retain()) {
            snapshot = current;
        }
        return snapshot;
    }

    /** Whether the cached Bloom filters show that the file has no state for this key, encoded by {@link StateKeys}. */
    public boolean isSurelyAbsent(byte[] rowKey) {
        long token = StateKeys.token(rowKey);
        for (Sstable sstable : current.manifest().sstables()) {
            if (sstable.askCachedFilter(token) != FilterCache.Answer.ABSENT) {
                return false;
            }
        }
        return true;
    }

    /** Whether the file surely holds no bytes of a replaced or removed state. */
    public boolean isClean(CleanMark mark) {
        return current.manifest().cleanMark() == mark.current();
    }

    /** Describes the file without reading it. */
    public FileShape shape() {
        Manifest manifest = current.manifest();
        List<Sstable> due = dueSstables(manifest);
        return new FileShape(
                manifest.liveSstableBytes() + manifest.valueBytes(),
                manifest.valueBytes(),
                manifest.sstables().size(),
                due.size(),
                MergePolicy.depth(due),
                Manifest.bytesOf(due));
    }

    /** Whether scans have passed removal markers, which can make a merge due without a commit. */
    public boolean hasPassedRemovals() {
        return passedRemovals.sum() > 0;
    }

    private List<Sstable> dueSstables(Manifest manifest) {
        return MergePolicy.mustMergeAll(manifest, passedRemovals.sum())
                ? manifest.sstables()
                : MergePolicy.fullTier(
                        manifest.sstables(), sstable -> sstable.summary().storedBytes());
    }

    /** Writes the changes as the newest SSTable, and fsyncs it. */
    public void flush(Changes changes) {
        try (Snapshot before = snapshot()) {
            new Flush(this, before, changes).run();
        }
    }

    /** Merges the SSTables that the {@link MergePolicy} names, if there are any. */
    public void merge(Progress progress) {
        merge(this::dueSstables, progress);
    }

    /** Describes the merge that {@link #mergeTier} would do, without reading the file. */
    public Tier fullTier() {
        List<Sstable> sstables = fullTier(current.manifest());
        return new Tier(sstables.size(), MergePolicy.depth(sstables), Manifest.bytesOf(sstables));
    }

    private List<Sstable> fullTier(Manifest manifest) {
        Sstable reserved = newestReserved;
        return MergePolicy.fullTier(
                manifest.sstables().stream()
                        .takeWhile(sstable -> sstable != reserved)
                        .toList(),
                sstable -> sstable.summary().storedBytes());
    }

    /**
     * Merges the full tier with the smallest SSTables, if there is one. This may interrupt another merge or a rewrite
     * of the file, because it takes only SSTables that are newer than theirs.
     */
    public void mergeTier(Progress progress) {
        merge(this::fullTier, progress);
    }

    private void merge(Function<Manifest, List<Sstable>> choice, Progress progress) {
        // This merge may have interrupted another merge or a rewrite, whose reservation must hold again afterwards.
        Sstable reservedBefore = newestReserved;
        try (Snapshot before = snapshot()) {
            List<Sstable> inputs = choice.apply(before.manifest());
            // A merge of all SSTables drops every removal marker. The old count would make another such merge due.
            if (inputs.size() == before.sstables().size()) {
                passedRemovals.reset();
            }
            if (!inputs.isEmpty()) {
                reserve(inputs.getFirst());
                Merge.inPlace(this, before, inputs, progress);
            }
        } finally {
            reserve(reservedBefore);
        }
    }

    /** Keeps {@link #mergeTier} from this SSTable and all older ones; null releases them. */
    void reserve(@Nullable Sstable newest) {
        newestReserved = newest;
    }

    /** From now on, tells {@code listener} the id of each large value that a flush removes, within its commit. */
    void onValueRemoved(LongConsumer listener) {
        onValueRemoved = listener;
    }

    /** Removes a large value. Call this only within {@link #commit}. */
    void removeValue(long id) {
        current.values().remove(id);
        onValueRemoved.accept(id);
    }

    /** Lets {@code change} write to the store's maps, commits that with the manifest that it returns, and fsyncs. */
    void commit(UnaryOperator<Manifest> change) {
        guard.around(this, () -> {
            Snapshot before = current;
            if (mayHaveOrphans) {
                removeOrphans(before);
                mayHaveOrphans = false;
            }
            Manifest manifest = change.apply(before.manifest());
            manifest.write(store);
            store.commit();
            current = new Snapshot(store, manifest, passedRemovals);
            // Releases this file's own reference. Readers may still hold theirs.
            before.close();
        });
    }

    private void removeOrphans(Snapshot valid) {
        Set<String> orphans = new TreeSet<>(store.mapNames());
        orphans.removeIf(name -> !name.startsWith(Sstable.MAP_PREFIX));
        valid.manifest().sstables().forEach(sstable -> orphans.remove(Sstable.mapName(sstable.id())));
        orphans.forEach(store::removePagedMap);
        valid.values().removeFrom(valid.manifest().nextValueId());
    }

    /** Closes the file without what was not committed. Its readers fail. */
    public void abandon() {
        store.abandon();
    }
}
