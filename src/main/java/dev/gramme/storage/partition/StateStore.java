package dev.gramme.storage.partition;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.ReplicaStore.Page;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.protocol.replica.UnreadableFiles;
import dev.gramme.storage.file.CheckpointFile;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.memory.Cells;
import dev.gramme.storage.memory.PackedMap;
import dev.gramme.storage.partition.PartitionMemtable.Layer;
import dev.gramme.storage.partition.StateCache.Decoded;
import dev.gramme.storage.partition.due.DueSearch;
import dev.gramme.storage.partition.files.KnownFiles;
import dev.gramme.storage.partition.files.PartitionFiles;
import dev.gramme.storage.partition.names.KeyPageScan;
import dev.gramme.storage.settings.StorageSettings;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the states of the keys that this node owns. This is the {@link ReplicaStore} that the replication protocol
 * uses; changes go through its {@link StateUpdater}.
 *
 * <p>A read of one key looks in the data loop's cache, then in the memtable, and last in the partition's file. Only the
 * partition's loop may make such a read, because the cache has no lock. Scans, listings and the disk reads of other
 * threads bypass the cache, and go through the {@link LayeredReader}.
 *
 * <p>A memtable <em>hides the file</em> from the moment when its partition is dropped until a checkpoint has removed
 * the file. A digest of 0 means that the key has no state. A partition's <em>generation</em> rises whenever it is
 * dropped or loses data.
 */
public final class StateStore implements ReplicaStore {

    private final PartitionFiles files;
    private final StorageSettings settings;
    private final PartitionMemtable[] memtables;
    private final LayeredReader reader;
    private final LoopCaches caches;

    private final Supplier<AdmittedWrites> admitted;
    private final StoredMerkleTrees trees;
    private final StateUpdater updater;
    private final MemtableFlusher flusher;
    private final TransferredFiles transfers;
    private final PromisedFences promisedFences;
    private final PromisedFences restoreFences;

    /**
     * @param memory for the memtables; shared with the hints
     * @param checkpointFile saved by the last checkpoint, with the fences
     */
    public StateStore(
            PartitionFiles files,
            StorageSettings settings,
            Cells memory,
            CheckpointFile checkpointFile,
            Supplier<AdmittedWrites> admitted) {
        this.files = files;
        this.settings = settings;
        this.admitted = admitted;
        this.memtables = new PartitionMemtable[settings.partitions()];
        Arrays.setAll(
                memtables,
                partition -> new PartitionMemtable(
                        memory, checkpointFile.purgedFences().getOrDefault(partition, PurgeFence.NONE)));
        this.reader = new LayeredReader(files, memtables);
        this.caches = new LoopCaches(settings, files.known());
        this.promisedFences = new PromisedFences(memtables.length, checkpointFile.promisedFences());
        this.restoreFences = new PromisedFences(memtables.length, checkpointFile.restoreFences());
        this.trees = new StoredMerkleTrees(this, files, memtables, settings.loops());
        this.updater = new StateUpdater(this, files, memtables, caches, trees);
        this.flusher = new MemtableFlusher(files, memtables, checkpointFile.purgedFences());
        this.transfers = new TransferredFiles(this, files);
    }

    @Override
    public TransferredFiles fileTransfers() {
        return transfers;
    }

    @Override
    public UnreadableFiles unreadableFiles() {
        return files.unreadable();
    }

    public StateUpdater updater() {
        return updater;
    }

    public StoredMerkleTrees trees() {
        return trees;
    }

    public MemtableFlusher flusher() {
        return flusher;
    }

    public PromisedFences promisedFences() {
        return promisedFences;
    }

    /**
     * Like {@link #promisedFences}, but without the promises for purges that remove nothing that a client wrote. A
     * backup from before such a fence is too old to restore. An internal purge does not make it so.
     */
    public PromisedFences restoreFences() {
        return restoreFences;
    }

    @Override
    public VersionSet read(int partition, Key key) {
        StateCache cache = caches.of(partition);
        Decoded cached = cache.get(partition, key);
        if (cached != null) {
            return cached.digest() == 0 ? absent(partition) : cached.state();
        }
        if (trees.provesAbsent(partition, key)) {
            return absent(partition);
        }
        byte[] rowKey = StateKeys.of(key);
        PartitionMemtable memtable = memtables[partition];
        while (true) {
            Layer top = memtable.top();
            MemtableEntry newest = top.states().get(rowKey, PackedMap.WHOLE);
            if (newest != null) {
                return newest.state();
            }
            if (!top.hidesFile()) {
                return readFile(partition, key, rowKey, cache);
            }
            // The partition was dropped, so a key that the memtable lacks is absent. But if the top layer has changed,
            // a checkpoint may have just moved the state to a new file, and the read starts again.
            if (top == memtable.top()) {
                return VersionSet.EMPTY;
            }
        }
    }

    @Override
    public long digestOf(int partition, VersionSet state) {
        return caches.of(partition).digestOf(state);
    }

    /**
     * Whether {@link #read} will not wait for the disk during this event. It copies a state from the memtable to the
     * cache, because a checkpoint could otherwise move it to the file between this call and the read.
     */
    @Override
    public boolean isInMemory(int partition, Key key) {
        StateCache cache = caches.of(partition);
        if (cache.contains(partition, key) || trees.provesAbsent(partition, key)) {
            return true;
        }
        Layer top = memtables[partition].top();
        byte[] rowKey = StateKeys.of(key);
        MemtableEntry newest = top.states().get(rowKey, PackedMap.WHOLE);
        if (newest == null && (top.hidesFile() || files.isSurelyAbsent(partition, rowKey))) {
            // A removal entry, which caches the key's absence.
            newest = MemtableEntry.of(null);
        }
        return newest != null && cache.putEncoded(partition, key, newest);
    }

    @Override
    public boolean hasFile(int partition) {
        return !hidesFile(partition) && files.known().has(partition);
    }

    @Override
    public int generation(int partition) {
        return files.known().losses(partition) + updater.drops(partition);
    }

    @Override
    public VersionSet readUncached(int partition, Key key) {
        return reader.entry(partition, key, PackedMap.WHOLE).state();
    }

    @Override
    public @Nullable Fetched fetch(int partition, int generation, Key key, int maxBytes) {
        MemtableEntry entry = reader.entry(partition, key, maxBytes);
        // The reader returns only the header of a stored state that is larger than maxBytes.
        if (!entry.isRemoval() && entry.size() == MemtableEntry.HEADER_BYTES) {
            return null;
        }
        return new Fetched(entry.size(), () -> {
            // Another thread may find damage at any moment. If it does so after the generation was checked, the cache,
            // which was taken before, still forgets this state at its next use.
            StateCache cache = caches.of(partition);
            if (generation(partition) == generation) {
                cache.putEncoded(partition, key, entry);
            }
        });
    }

    private VersionSet readFile(int partition, Key key, byte[] rowKey, StateCache cache) {
        VersionSet stored = files.query(partition, file -> file.read(rowKey));
        if (stored == null) {
            cache.setAbsent(key);
            return absent(partition);
        }
        cache.put(partition, key, stored, MemtableEntry.sharing(stored));
        return stored;
    }

    /**
     * Returns the empty state of a key that does not exist, or refuses the key. While a partition's file is
     * unavailable, each new key takes memory that no checkpoint frees, and in the end the whole node would have to
     * refuse writes.
     */
    private VersionSet absent(int partition) {
        if (!flusher.isAvailable(partition) && settings.mustRefuseNewKeys(flusher.stuckBytes())) {
            throw new StoreBrokenException("partition " + partition
                    + " takes no new keys, because its file can't be used and too much is waiting for it");
        }
        return VersionSet.EMPTY;
    }

    /**
     * The digest of the key's state; 0 if there is none.
     *
     * @throws StoreBrokenException if the partition's file can't be read
     */
    @Override
    public long digest(int partition, Key key) {
        OptionalLong cached = caches.of(partition).digest(partition, key);
        if (cached.isPresent()) {
            return cached.getAsLong();
        }
        if (trees.provesAbsent(partition, key)) {
            return 0;
        }
        byte[] rowKey = StateKeys.of(key);
        PartitionMemtable memtable = memtables[partition];
        while (true) {
            Layer top = memtable.top();
            MemtableEntry newest = top.states().get(rowKey, MemtableEntry.HEADER_BYTES);
            if (newest == null && !top.hidesFile()) {
                Long stored = files.query(partition, file -> file.digest(rowKey));
                return stored == null ? 0 : stored;
            }
            // As in read(): a miss counts only if the top layer is still the same.
            if (newest != null || top == memtable.top()) {
                return newest == null ? 0 : newest.digest();
            }
        }
    }

    @Override
    public Page scan(int partition, @Nullable Key after, @Nullable Key until, int maxBytes, int minEntryBytes) {
        return page(partition, after, () -> new StatePageBuilder(until, maxBytes, minEntryBytes));
    }

    @Override
    public OwnedStates.Page scanDigests(int partition, @Nullable Key after, @Nullable Key until, int maxBytes) {
        return page(partition, after, () -> new BackupScans.Digests(until, maxBytes));
    }

    @Override
    public Page scanPlain(int partition, @Nullable Key after, int maxBytes) {
        return page(partition, after, () -> new BackupScans.Plain(maxBytes));
    }

    @Override
    public Page scanRecords(int partition, int partitions, @Nullable Key after, int maxBytes) {
        return reader.read(partition, layer -> new BackupScans.Records(layer.states(), partitions, after, maxBytes));
    }

    /** A page of the keys that follow {@code after}. */
    <P> P page(int partition, @Nullable Key after, Supplier<PartitionScan.PageBuilder<P>> newPage) {
        return reader.read(partition, layer -> PartitionScan.of(layer.states(), after, newPage));
    }

    @Override
    public KeyPage list(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
        return reader.list(partition, new KeyPageScan.Request(range, maxKeys, withStates, wallMillis, PackedMap.WHOLE));
    }

    @Override
    public KeyPage listSmall(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
        return reader.list(
                partition, new KeyPageScan.Request(range, maxKeys, withStates, wallMillis, KeyPageScan.PAGE_BYTES));
    }

    /** How many entries of memtables and SSTables all listings have read. */
    public long entriesReadByListings() {
        return reader.entriesReadByListings();
    }

    @Override
    public Candidates purgeCandidates(int partition, @Nullable Key after, int maxBytes, int maxKeys, long wallMillis) {
        return inBatch(partition, batch -> new DueSearch(batch, maxKeys, wallMillis).purgeCandidates(after, maxBytes));
    }

    @Override
    public Candidates expiredValues(int partition, @Nullable Key after, int maxBytes, int maxKeys, long wallMillis) {
        return inBatch(partition, batch -> new DueSearch(batch, maxKeys, wallMillis).expiredValues(after, maxBytes));
    }

    @Override
    public KeyPage expiryCandidates(int partition, KeyRange range, int maxKeys, String attribute, long wallMillis) {
        return inBatch(partition, batch -> new DueSearch(batch, maxKeys, wallMillis).expiredItems(range, attribute));
    }

    @Override
    public Runnable fetchAll(int partition, List<Key> keys) {
        return inBatch(partition, batch -> batch.fetchAll(keys));
    }

    private <P> P inBatch(int partition, Function<BatchRead, P> read) {
        int generation = generation(partition);
        int revision = files.known().revision(partition);
        BiConsumer<byte[], MemtableEntry> cacheIfCurrent = (rowKey, entry) -> {
            StateCache cache = caches.of(partition);
            Layer top = memtables[partition].top();
            // The key may have been written since it was read, and the old state must not be cached then. A newer state
            // leaves the memtable only after the revision has changed, so check the memtable first.
            if (!top.hidesFile()
                    && top.states().get(rowKey, MemtableEntry.HEADER_BYTES) == null
                    && KnownFiles.isSettled(revision)
                    && files.known().revision(partition) == revision
                    && generation(partition) == generation) {
                cache.putEncoded(partition, StateKeys.key(rowKey), entry);
            }
        };
        return reader.search(partition, memtable -> file -> read.apply(new BatchRead(memtable, file, cacheIfCurrent)));
    }

    @Override
    public BucketPage buckets(int partition, String after) {
        return reader.read(partition, layer -> new BucketSizeScan(layer.states(), after));
    }

    @Override
    public boolean holds(int partition) {
        Layer top = memtables[partition].top();
        // A received file may appear at any moment. If its partition passed for empty, the node would not drop it when
        // it loses the partition, or quarantine it after a missed purge.
        return transfers.isInstalling(partition)
                || !top.states().byToken().isEmpty()
                || (!top.hidesFile() && files.known().has(partition));
    }

    /** Whether readers see nothing of the partition's file. */
    public boolean hidesFile(int partition) {
        return memtables[partition].top().hidesFile();
    }

    /** Estimates how many bytes of states readers can see. From any thread. */
    public long bytes() {
        return IntStream.range(0, memtables.length).mapToLong(this::bytes).sum();
    }

    public long bytes(int partition) {
        return memtables[partition].bytes()
                + (hidesFile(partition) ? 0 : files.known().bytes(partition));
    }

    /** Notes that the log is replayed, so that all fences are known. */
    public void replayEnded() {
        files.mayBePurged(p -> !promisedFence(p).isNone() || !purgedFence(p).isNone());
    }

    /** Reports the missing files that readers need, and forgets those of dropped partitions. Opens none. */
    public void reportMissingFiles() {
        for (int partition = 0; partition < memtables.length; partition++) {
            if (hidesFile(partition)) {
                files.forgetIfRemoved(partition);
            } else {
                files.reportMissing(partition);
            }
        }
    }

    /**
     * As {@link #read}, for the replay of the log, which needs the earlier state to apply a logged delta. If the file
     * is damaged and its salvage waits for the end of the replay, this returns what the salvage will keep.
     */
    public VersionSet readBase(int partition, Key key) {
        return files.quarantine().isDeferred(partition) ? reader.intactState(partition, key) : read(partition, key);
    }

    @Override
    public boolean isWritable() {
        AdmittedWrites now = admitted.get();
        return now == AdmittedWrites.ALL || now == AdmittedWrites.SMALL_VALUES;
    }

    @Override
    public boolean takesLargeValues() {
        return admitted.get() == AdmittedWrites.ALL;
    }

    @Override
    public boolean takesDeletes() {
        return admitted.get() != AdmittedWrites.NONE;
    }

    @Override
    public PurgeFence purgedFence(int partition) {
        return memtables[partition].top().purgedFence();
    }

    @Override
    public PurgeFence promisedFence(int partition) {
        return promisedFences.of(partition);
    }

    @Override
    public PurgeFence restoreFence(int partition) {
        return restoreFences.of(partition);
    }
}
