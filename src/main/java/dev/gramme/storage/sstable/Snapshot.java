package dev.gramme.storage.sstable;

import dev.gramme.model.encoding.SliceWriter;
import dev.gramme.model.request.BucketPage;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.BrokenFileException;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StateFormat;
import dev.gramme.storage.file.StateKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a partition's file ({@link PartitionFile}) after one commit. Later commits overwrite none of its
 * pages until it is closed. Any number of threads may read it at once, without a lock. Reads throw a
 * {@link StoreBrokenException} at damage.
 *
 * <p>For a sorted record, the section {@code STATES} has only a header with the state's digest, and the state is in
 * {@code RECORDS}, in the order of names.
 *
 * <p>A parameter {@code rowKey} is any stored key, as {@link StateKeys} encodes it. A parameter {@code key} or
 * {@code from} is the key of an SSTable's entry, which begins with its section.
 */
public final class Snapshot implements AutoCloseable {
    private final StateFile store;
    private final Manifest manifest;
    private final LargeValues values;
    /** Counts the removal markers that cursors have passed. Many of them make a merge of the SSTables due. */
    private final LongAdder passedRemovals;

    private final Runnable unpin;
    /** The reference count. The {@link PartitionFile} holds one reference until its next commit. */
    private final AtomicInteger users = new AtomicInteger(1);

    Snapshot(StateFile store, Manifest manifest, LongAdder passedRemovals) {
        this.store = store;
        this.manifest = manifest;
        this.values = new LargeValues(store);
        this.passedRemovals = passedRemovals;
        this.unpin = store.pin();
    }

    /** Adds a user. Returns false if the last one has gone, because commits may have overwritten its pages since. */
    boolean retain() {
        return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    @Override
    public void close() {
        if (users.decrementAndGet() == 0) {
            unpin.run();
        }
    }

    Manifest manifest() {
        return manifest;
    }

    /** The newest first. */
    public List<Sstable> sstables() {
        return manifest.sstables();
    }

    LargeValues values() {
        return values;
    }

    /** The key's state; null if there is none. */
    public @Nullable VersionSet read(byte[] rowKey) {
        SstableEntry entry = find(Section.keyOfState(rowKey), rowKey);
        return entry == null ? null : state(entry);
    }

    /** The key's encoded state, or only its header if it is larger than {@code maxBytes}; null if there is none. */
    public @Nullable MemtableEntry entry(byte[] rowKey, int maxBytes) {
        SstableEntry entry = find(Section.keyOfState(rowKey), rowKey);
        if (entry == null) {
            return null;
        }
        return entry.stateBytes() <= maxBytes
                ? encoded(entry)
                : new MemtableEntry(Arrays.copyOf(entry.value(), MemtableEntry.HEADER_BYTES));
    }

    /** The digest of the key's state; 0 if there is none. */
    public long digest(byte[] rowKey) {
        SstableEntry entry = find(Section.STATES.key(rowKey), rowKey);
        return entry == null ? 0 : entry.digest();
    }

    /** The newest entry with this key, which belongs to {@code rowKey}; null if there is none, or if it was removed. */
    public @Nullable SstableEntry find(byte[] key, byte[] rowKey) {
        return newest(rowKey, sstable -> sstable.find(key));
    }

    public Lookups lookups() {
        return new Lookups();
    }

    /** Finds the states of many keys, and keeps the last block of each SSTable for the next one. Not thread-safe. */
    public final class Lookups {
        private final Map<Sstable, Block> lastBlocks = new HashMap<>();

        public @Nullable SstableEntry find(byte[] rowKey) {
            byte[] key = Section.keyOfState(rowKey);
            return newest(rowKey, sstable -> sstable.find(key, lastBlocks));
        }
    }

    private @Nullable SstableEntry newest(byte[] rowKey, Function<Sstable, @Nullable SstableEntry> find) {
        long token = StateKeys.token(rowKey);
        for (Sstable sstable : sstables()) {
            SstableEntry entry = sstable.mayContain(token) ? find.apply(sstable) : null;
            if (entry != null) {
                return entry.isRemoval() ? null : entry;
            }
        }
        return null;
    }

    /** Decodes the state of a key's newest entry in the states or the records. That of a removal is empty. */
    public VersionSet state(SstableEntry entry) {
        SstableEntry whole = withState(entry);
        return store.checked(() -> switch (whole.kind()) {
            case REMOVAL -> VersionSet.EMPTY;
            case PLAIN -> new MemtableEntry(whole.value()).state();
            case SPLIT -> SplitState.join(whole.value(), values);
        });
    }

    /** As {@link #state}, but large values that had expired by {@code wallMillis} may come as stubs, unread. */
    public VersionSet stateOrStubs(SstableEntry entry, long wallMillis) {
        Optional<VersionSet> stubs = entry.kind() == SstableEntry.Kind.SPLIT
                ? store.checked(() -> SplitState.stubs(entry.value(), wallMillis))
                : Optional.empty();
        return stubs.orElseGet(() -> state(entry));
    }

    /**
     * As {@link #state}. It keeps the stored digest instead of computing it again, so that a rewrite does not hide a
     * corrupt state from the scrub.
     */
    MemtableEntry encoded(SstableEntry entry) {
        SstableEntry whole = withState(entry);
        return switch (whole.kind()) {
            case REMOVAL -> MemtableEntry.of(null);
            case PLAIN -> new MemtableEntry(whole.value());
            case SPLIT -> {
                VersionSet state = state(whole);
                SliceWriter out = new SliceWriter();
                StateCodec.write(out.raw(whole.value(), 0, MemtableEntry.HEADER_BYTES), state);
                yield new MemtableEntry(out.toBytes().array());
            }
        };
    }

    /** Returns the entry that holds the state. For a sorted record, the entry by token is only a header. */
    private SstableEntry withState(SstableEntry entry) {
        if (!entry.isHeader()) {
            return entry;
        }
        byte[] rowKey = entry.name();
        SstableEntry whole = find(Section.keyOfState(rowKey), rowKey);
        // A flush writes the header and the state together, so only damage separates them. The state that was found may
        // be an older one, and must not be returned.
        if (whole == null || whole.digest() != entry.digest()) {
            throw new BrokenFileException(
                    store.file(), "lacks the state of the key " + StateFormat.fingerprint(rowKey));
        }
        return whole;
    }

    /**
     * Walks over the newest entries from a key to the end of its section. It returns removal markers too, so that the
     * caller can stop among them.
     */
    public EntryCursor cursor(byte[] from) {
        return countingRemovals(MergingCursor.over(sstables(), from));
    }

    /**
     * As {@link #cursor} over the states, but may return only their headers: see {@link DigestPages}.
     *
     * @param isBeyond whether the caller stops before this later token. SSTables that begin there are not read
     */
    public EntryCursor digests(byte[] firstRowKey, LongPredicate isBeyond) {
        byte[] from = Section.STATES.key(firstRowKey);
        long firstToken = StateKeys.token(Arrays.copyOf(firstRowKey, Long.BYTES));
        List<EntryCursor> cursors = sstables().stream()
                .filter(sstable -> sstable.summary().overlaps(firstToken, isBeyond))
                .map(sstable -> sstable.digests(from))
                .toList();
        return countingRemovals(new MergingCursor(cursors));
    }

    /**
     * As {@link #cursor} over the states, but reads only the SSTables that may have the token of {@code firstRowKey}.
     * The caller must stop at the first entry with another token, which may be outdated.
     */
    public EntryCursor statesOfToken(byte[] firstRowKey) {
        long token = StateKeys.token(firstRowKey);
        return MergingCursor.over(
                sstables().stream().filter(sstable -> sstable.mayContain(token)).toList(),
                Section.STATES.key(firstRowKey));
    }

    /** As {@link #cursor}, over ascending cursors of some of the SSTables, the newest first. */
    public EntryCursor merged(List<EntryCursor> ofSstables) {
        return countingRemovals(new MergingCursor(ofSstables));
    }

    private EntryCursor countingRemovals(EntryCursor merged) {
        return () -> {
            SstableEntry next = merged.next();
            if (next != null && next.isRemoval()) {
                passedRemovals.increment();
            }
            return next;
        };
    }

    /** As {@link #cursor} over the states. It also checks each SSTable's Bloom filters and pages of digests. */
    public EntryCursor checkedStates(byte[] firstRowKey) {
        List<EntryCursor> cursors = new ArrayList<>();
        for (Sstable sstable : sstables()) {
            EntryCursor entries = sstable.statesWithDigestCheck(Section.STATES.key(firstRowKey));
            cursors.add(() -> {
                SstableEntry next = entries.next();
                if (next != null && !sstable.mayContain(next.token())) {
                    throw new BrokenFileException(
                            store.file(), "has a filter that hides the key " + StateFormat.fingerprint(next.name()));
                }
                return next;
            });
        }
        return new MergingCursor(cursors);
    }

    /**
     * False if no key has reached a deadline of this cause, such as the time for its purge: see {@link Deadlines}. It
     * reads nothing.
     */
    public boolean mayBeDue(DeadlineCause cause, long wallMillis) {
        return sstables().stream().anyMatch(sstable -> sstable.mayBeDue(cause, wallMillis));
    }

    /**
     * Reads the {@linkplain Sstable#endOfStretch stretches} and {@link ParentFilters}, which verifies their checksums.
     */
    public void verifyStretchesAndFilters() {
        manifest.sstables().forEach(Sstable::verifyStretchesAndFilters);
    }

    /** The leaves of the Merkle tree over the states. */
    public long[] leaves() {
        long[] leaves = new long[MerkleTree.LEAVES];
        for (Sstable sstable : sstables()) {
            if (sstable.cursor(Section.LEAVES.start(), /* backwards= */ false).next() instanceof SstableEntry sums) {
                Sums.addTo(leaves, sums.value());
            }
        }
        return leaves;
    }

    /** Returns at most {@code limit} buckets that follow {@code after}, with the keys that have a value. */
    public List<BucketPage.BucketSize> buckets(String after, int limit) {
        List<BucketPage.BucketSize> buckets = new ArrayList<>();
        EntryCursor entries =
                cursor(Section.BUCKETS.key(Bytes.utf8(after).next().array()));
        while (buckets.size() < limit && entries.next() instanceof SstableEntry entry) {
            // Keys and bytes.
            long[] sums = Sums.addTo(new long[2], entry.value());
            buckets.add(new BucketPage.BucketSize(Bytes.of(entry.name()).text(), sums[0], sums[1]));
        }
        return buckets;
    }
}
