package dev.gramme.storage.sstable;

import dev.gramme.model.ring.Key;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Invariants;
import dev.gramme.model.version.Stub;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.storage.file.CleanMark;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the changes of a memtable to the partition's file as its newest SSTable. It goes through them once for each
 * {@link Section} of the SSTable, so the key index, the deadlines and the Merkle leaves are committed together with the
 * states. It holds only one state and a bounded number of pages in memory at a time.
 *
 * <p>An SSTable stores the Merkle leaves and the sizes of buckets as differences from what the file already has
 * ({@link Sums}). So a change that is flushed again after a replay of the log adds nothing to them.
 *
 * <p>A parameter {@code rowKey} is a key encoded by {@link StateKeys}. A digest of 0 means that there is no state. The
 * methods that make a section's entry return null if the SSTable needs none.
 */
final class Flush {
    private static final int WHOLE = Integer.MAX_VALUE;
    private static final int READ_AHEAD_BYTES = 2 << 10;
    private static final int TOKEN_SLOTS = 1 << 18;

    private final PartitionFile file;
    private final Snapshot before;
    private final Changes changes;

    private final long[] leaves = new long[MerkleTree.LEAVES];
    private final SortedMap<byte[], long[]> buckets = new TreeMap<>(Arrays::compareUnsigned);
    /** The change in the size of the live states, by which merges estimate how much of the file is obsolete. */
    private long addedWeight;

    private boolean leavesGarbage;
    private boolean hasPurgeTimes;
    private boolean hasStubTimes;
    private boolean hasItems;
    /**
     * The first change's header. The pass by name needs only each change's visibility, and whether it is a removal.
     * Most changes agree with the first in both, so that pass need not search the memtable for them.
     */
    private @Nullable MemtableEntry usual;
    /** By {@link #slotOf}, the keys that may differ from {@link #usual} in their visibility, or in being removed. */
    private final BitSet unusual = new BitSet();
    /**
     * In token order, the first expiry of each change whose visibility is uncertain. The pass for purges notes them, so
     * that the pass for stubs need not decode the states again.
     */
    private final LongStream.Builder firstExpiries = LongStream.builder();

    private final PendingPages values;
    private final Compression compression = new Compression();
    private final LongStream.Builder replacedValues = LongStream.builder();
    private long nextValueId;
    private long valueBytes;

    Flush(PartitionFile file, Snapshot before, Changes changes) {
        this.file = file;
        this.before = before;
        this.changes = changes;
        this.values = LargeValues.writer(file);
        this.nextValueId = before.manifest().nextValueId();
        this.valueBytes = before.manifest().valueBytes();
    }

    /** @throws CancellationException if the changes were discarded meanwhile */
    void run() {
        SstableWriter sstable = new SstableWriter(file);
        // The sections, in their order. STATES has every key by token, but only the header of a key with a sort key,
        // whose state follows in RECORDS. NAMES lists the other keys by name. These passes also collect the sums and
        // the flags for the later sections.
        sstable.addAll(entries(
                changes.byToken(READ_AHEAD_BYTES),
                (rowKey, header) -> StateKeys.hasSortKey(rowKey) ? header(rowKey, header) : state(rowKey)));
        sstable.addAll(entries(changes.byName(/* withSortKey= */ true), (rowKey, header) -> state(rowKey)));
        sstable.addAll(entries(changes.byName(/* withSortKey= */ false), this::headerOfSameKind, this::name));
        if (hasPurgeTimes) {
            sstable.addAll(entries(changes.byToken(READ_AHEAD_BYTES), this::purgeTime));
        }
        if (hasStubTimes) {
            PrimitiveIterator.OfLong expiries = firstExpiries.build().iterator();
            sstable.addAll(entries(
                    changes.byToken(MemtableEntry.HEADER_BYTES),
                    (rowKey, header) -> stubTime(rowKey, header, expiries)));
        }
        if (hasItems) {
            sstable.addAll(new MergingCursor(List.of(
                    entries(changes.byName(/* withSortKey= */ false), this::itemTimes),
                    entries(changes.byName(/* withSortKey= */ true), this::itemTimes))));
        }
        buckets.forEach(
                (bucket, sums) -> sstable.add(SstableEntry.plain(Section.BUCKETS.key(bucket), Sums.encode(sums))));
        sstable.add(SstableEntry.plain(Section.LEAVES.start(), Sums.encode(leaves)));
        // The partition was dropped between the passes, so the sections may not agree with each other.
        if (changes.isDiscarded()) {
            throw discarded();
        }
        values.commit();
        sstable.finish((manifest, newest) -> {
            Invariants.check(nextValueId >= manifest.nextValueId(), "a flush never reuses the id of a large value");
            replacedValues.build().forEach(file::removeValue);
            List<Sstable> sstables =
                    Stream.concat(newest.stream(), manifest.sstables().stream()).toList();
            return new Manifest(
                    sstables,
                    manifest.liveWeight() + addedWeight,
                    nextValueId,
                    valueBytes,
                    leavesGarbage ? CleanMark.NONE : manifest.cleanMark());
        });
    }

    /** @param entry makes a section's entry from a key and the header of its change; null if it needs none */
    private EntryCursor entries(
            Iterator<byte[]> rowKeys, BiFunction<byte[], MemtableEntry, @Nullable SstableEntry> entry) {
        return entries(rowKeys, rowKey -> changes.get(rowKey, MemtableEntry.HEADER_BYTES), entry);
    }

    private EntryCursor entries(
            Iterator<byte[]> rowKeys,
            Function<byte[], @Nullable MemtableEntry> headers,
            BiFunction<byte[], MemtableEntry, @Nullable SstableEntry> entry) {
        return EntryCursor.of(rowKeys, rowKey -> {
            MemtableEntry header = headers.apply(rowKey);
            SstableEntry made = header == null ? null : entry.apply(rowKey, header);
            // A removal marker is left out if no older SSTable can have the key.
            return made != null && made.isRemoval() && !Merge.mayHide(made, before.sstables()) ? null : made;
        });
    }

    private static int slotOf(byte[] rowKey) {
        return Math.floorMod(StateKeys.token(rowKey), TOKEN_SLOTS);
    }

    private void noteKind(byte[] rowKey, MemtableEntry change) {
        if (usual == null) {
            usual = new MemtableEntry(Arrays.copyOf(change.bytes(), MemtableEntry.HEADER_BYTES));
        } else if (change.visibility() != usual.visibility() || change.isRemoval() != usual.isRemoval()) {
            unusual.set(slotOf(rowKey));
        }
    }

    /**
     * Returns a header with the visibility of the key's change; null if there is none. To save a search, it is mostly
     * {@link #usual}, so its digest may be that of another key.
     */
    private @Nullable MemtableEntry headerOfSameKind(byte[] rowKey) {
        if (unusual.get(slotOf(rowKey))) {
            return changes.get(rowKey, MemtableEntry.HEADER_BYTES);
        }
        return changes.contains(rowKey) ? usual : null;
    }

    private MemtableEntry whole(byte[] rowKey) {
        MemtableEntry whole = changes.get(rowKey, WHOLE);
        if (whole == null) {
            throw discarded();
        }
        return whole;
    }

    private static CancellationException discarded() {
        return new CancellationException("the partition was dropped");
    }

    private static SstableEntry header(byte[] rowKey, MemtableEntry change) {
        byte[] key = Section.STATES.key(rowKey);
        return change.isRemoval()
                ? SstableEntry.removal(key, rowKey)
                : SstableEntry.plain(key, Arrays.copyOf(change.bytes(), MemtableEntry.HEADER_BYTES));
    }

    /**
     * Makes the entry that holds a key's state. It also stores the state's large values, and updates all sums by the
     * difference from the replaced state, so it must be called exactly once per key.
     */
    private SstableEntry state(byte[] rowKey) {
        byte[] key = Section.keyOfState(rowKey);
        StateHeader known = file.isSurelyAbsent(rowKey) ? StateHeader.ABSENT : changes.replaced(rowKey);
        SstableEntry stored = known == null ? before.find(key, rowKey) : null;
        StateHeader replaced = known == null ? StateHeader.of(stored) : known;
        List<LargeValues.Reference> unused =
                new ArrayList<>(stored == null ? List.of() : SplitState.references(stored));

        MemtableEntry change = whole(rowKey);
        noteKind(rowKey, change);
        leavesGarbage |= change.isRemoval() || replaced.digest() != 0;
        SstableEntry entry = change.isRemoval()
                ? SstableEntry.removal(key, rowKey)
                : SplitState.entry(key, change, value -> keepOrStore(value, unused));
        for (LargeValues.Reference reference : unused) {
            replacedValues.add(reference.id());
            valueBytes -= reference.storedBytes();
        }

        addedWeight += entry.isRemoval() ? 0 : entry.weight();
        if (replaced.digest() != 0) {
            addedWeight -= stored == null ? key.length + replaced.bytes() : stored.weight();
        }
        Key decoded = StateKeys.key(rowKey);
        count(decoded, replaced, -1);
        count(decoded, StateHeader.of(entry), 1);
        return entry;
    }

    /** @param unused the values of the replaced state. One that is kept leaves this list */
    private LargeValues.Reference keepOrStore(Bytes value, List<LargeValues.Reference> unused) {
        int checksum = LargeValues.checksum(value);
        for (int i = 0; i < unused.size(); i++) {
            // The new state may differ only in a ballot, a lock or another sibling. Its large value then stays where it
            // is.
            if (unused.get(i).checksum() == checksum
                    && before.values().read(unused.get(i)).equals(value)) {
                return unused.remove(i);
            }
        }
        byte[] packed = compression.pack(value.array(), value.size());
        values.add(LargeValues.key(nextValueId), packed);
        valueBytes += packed.length;
        return new LargeValues.Reference(nextValueId++, checksum, packed.length);
    }

    /** @param sign 1 for a state that comes, -1 for one that goes */
    private void count(Key key, StateHeader state, int sign) {
        if (state.digest() == 0) {
            return;
        }
        leaves[MerkleTree.leafOf(key.token(), file.partitions())] +=
                sign * MerkleTree.entryHash(key.token(), state.digest());
        if (state.visibility() != Visibility.HIDDEN) {
            long[] sums = buckets.computeIfAbsent(Bytes.utf8(key.bucket()).array(), first -> new long[2]);
            sums[0] += sign;
            sums[1] += (long) sign * state.bytes();
        }
        // The replaced state counts too, because a removal marker must hide its deadlines in older SSTables.
        hasPurgeTimes |= state.visibility() != Visibility.VISIBLE;
        hasStubTimes |= state.visibility() == Visibility.UNCERTAIN;
        hasItems |= key.bucket().startsWith(TableBuckets.PREFIX);
    }

    private @Nullable SstableEntry name(byte[] rowKey, MemtableEntry change) {
        byte[] key = Section.NAMES.key(IndexKeys.ofRowKey(rowKey));
        if (change.isRemoval()) {
            return SstableEntry.removal(key, rowKey);
        }
        return keepsVisibility(rowKey, change)
                ? null
                : SstableEntry.plain(key, new byte[] {(byte) change.visibility().ordinal()});
    }

    /** Whether the file is known to have the key with the same visibility already. */
    private boolean keepsVisibility(byte[] rowKey, MemtableEntry change) {
        StateHeader replaced = changes.replaced(rowKey);
        return replaced != null && replaced.digest() != 0 && replaced.visibility() == change.visibility();
    }

    private @Nullable SstableEntry purgeTime(byte[] rowKey, MemtableEntry change) {
        byte[] key = Section.PURGE_TIMES.key(rowKey);
        if (change.visibility() == Visibility.VISIBLE) {
            // A live value has no purge time. Hide that of the replaced state, unless it is known to have been live
            // too.
            return keepsVisibility(rowKey, change) ? null : SstableEntry.removal(key, rowKey);
        }
        VersionSet state = whole(rowKey).state();
        if (change.visibility() == Visibility.UNCERTAIN) {
            firstExpiries.add(Stub.firstExpiry(state));
        }
        byte[] deadline = Deadlines.ofPurge(state);
        return deadline == null ? SstableEntry.removal(key, rowKey) : SstableEntry.plain(key, deadline);
    }

    private @Nullable SstableEntry stubTime(byte[] rowKey, MemtableEntry change, PrimitiveIterator.OfLong expiries) {
        byte[] key = Deadlines.key(Deadlines.stubIndex(), rowKey);
        if (change.visibility() == Visibility.UNCERTAIN
                && Deadlines.ofStub(expiries.nextLong()) instanceof byte[] deadline) {
            return SstableEntry.plain(key, deadline);
        }
        StateHeader replaced = changes.replaced(rowKey);
        // The new state has no deadline for a stub. If the replaced state may have had one, hide that.
        return replaced == null || replaced.visibility() == Visibility.UNCERTAIN
                ? SstableEntry.removal(key, rowKey)
                : null;
    }

    private @Nullable SstableEntry itemTimes(byte[] rowKey, MemtableEntry change) {
        String bucket = StateKeys.bucket(rowKey);
        if (!bucket.startsWith(TableBuckets.PREFIX)) {
            return null;
        }
        byte[] key = Section.ITEM_TIMES.key(IndexKeys.ofRowKey(rowKey));
        byte[] deadlines = change.visibility() == Visibility.HIDDEN
                ? null
                : Deadlines.ofItem(bucket, whole(rowKey).state());
        return deadlines == null ? SstableEntry.removal(key, rowKey) : SstableEntry.plain(key, deadlines);
    }
}
