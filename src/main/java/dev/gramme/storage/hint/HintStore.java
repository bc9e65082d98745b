package dev.gramme.storage.hint;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.hints.Hints.Hint;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.file.StateKeys.HintId;
import dev.gramme.storage.memory.Cells;
import dev.gramme.storage.memory.PackedMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The hints of this node (Dynamo, section 4.6). Recent changes are in memory, and a checkpoint moves them to the
 * {@link HintFile}.
 *
 * <p>The store counts the hints of each owner in each partition, so that nothing searches the file where there are
 * none. A count may therefore be too high, but never too low. It is too high after hints were lost with a damaged file,
 * until the next search finds fewer.
 *
 * <p>The outbox ({@link StoredOutbox}) is stored here too, as hints for the owner {@code NodeId.NOBODY}.
 */
public final class HintStore implements Hints {
    private static final Bytes LEAST_NAME = Bytes.EMPTY;

    private final HintFile file;
    private final int partitions;
    /** The entries of {@link #recent} that are no removals. */
    private final AtomicLong recentHints = new AtomicLong();

    /** Counts each flush once the file shows its changes, and before they leave memory. */
    private final AtomicLong flushes = new AtomicLong();
    /** Changes that the file does not hold yet: the bytes of a {@link MemtableEntry}, by the key in the file. */
    private final PackedMap recent;

    /** By owner and partition, the number of hints. */
    private final ConcurrentSkipListMap<NodeId, AtomicIntegerArray> counts = new ConcurrentSkipListMap<>();

    /** The entries of {@link #counts} without the outbox, as a list, because every request passes over them. */
    private volatile List<Map.Entry<NodeId, AtomicIntegerArray>> countsOfNodes = List.of();
    /**
     * By owner and partition, an id before which no hint is left. Delivered hints stay in the file until a checkpoint,
     * and without this each batch would pass over all of them again.
     */
    private final Map<NodeId, AtomicReferenceArray<HintId>> starts = new ConcurrentHashMap<>();

    private final PendingHintDrops pendingDrops;

    /** @param memory shared with the partitions */
    public HintStore(HintFile file, int partitions, Cells memory) {
        this.file = file;
        this.partitions = partitions;
        this.recent = new PackedMap(memory);
        this.pendingDrops = new PendingHintDrops(partitions);
        countFile();
    }

    public PendingHintDrops pendingDrops() {
        return pendingDrops;
    }

    /**
     * Assumes that all hints have the same size. Their real sizes could only be known by reading them all at each
     * start.
     */
    @Override
    public long bytes(NodeId owner) {
        long total = total(owner);
        double entries = Math.max(Math.max(1, total), file.rows() + recentHints.get());
        return (long) (total / entries * (file.liveBytes() + recent.bytes()));
    }

    long total(NodeId owner) {
        AtomicIntegerArray waiting = counts.get(owner);
        long total = 0;
        for (int i = 0; waiting != null && i < partitions; i++) {
            total += waiting.get(i);
        }
        return total;
    }

    /** See {@link HintFile#takeLoss}. */
    boolean takeLoss() {
        return file.takeLoss();
    }

    private void countFile() {
        boolean complete = file.forEachId(this::clearCounts, id -> {
            // Q never changes, so this node wrote no such id. It has no counter, and is skipped rather than failing the
            // start.
            if (id.partition() < partitions) {
                countsOf(id.owner()).incrementAndGet(id.partition());
            }
        });
        // The file proved damaged on the way and was quarantined, so the hints counted so far are gone.
        if (!complete) {
            clearCounts();
        }
    }

    private synchronized void clearCounts() {
        counts.clear();
        countsOfNodes = List.of();
    }

    private synchronized AtomicIntegerArray countsOf(NodeId owner) {
        AtomicIntegerArray waiting = counts.get(owner);
        if (waiting == null) {
            waiting = new AtomicIntegerArray(partitions);
            counts.put(owner, waiting);
            // The outbox's owner sorts first.
            countsOfNodes = List.copyOf(
                    counts.tailMap(NodeId.NOBODY, /* inclusive= */ false).entrySet());
        }
        return waiting;
    }

    /** Adds a hint, in place of an earlier one for the same key and owner. Readers see it when this returns. */
    public void set(int partition, Key key, NodeId owner, VersionSet state) {
        HintId id = new HintId(owner, partition, key);
        Presence before = presence(id);
        put(id, state);
        // Deliveries have passed this id already. Move their start back, or they would never find the new hint.
        if (id.compareTo(start(owner, partition)) < 0) {
            startsOf(owner).set(partition, id);
        }
        if (before != Presence.PRESENT) {
            countsOf(owner).incrementAndGet(partition);
        }
    }

    /** Removes a hint. Readers see it no more when this returns. */
    public void drop(int partition, Key key, NodeId owner) {
        HintId id = new HintId(owner, partition, key);
        Presence before = presence(id);
        if (before != Presence.ABSENT) {
            put(id, null);
        }
        if (before == Presence.PRESENT) {
            countsOf(owner).decrementAndGet(partition);
        }
    }

    /** @param state null to record a removal, which hides the hint in the file */
    private void put(HintId id, @Nullable VersionSet state) {
        byte[] rowKey = StateKeys.of(id);
        byte[] before = recent.get(rowKey, MemtableEntry.HEADER_BYTES);
        // A flush may remove the earlier entry between these two calls. It then lowers the count itself, and isNew
        // keeps this method from doing so too.
        boolean isNew = recent.put(rowKey, MemtableEntry.sharing(state).slices());
        boolean replacesHint = !isNew && before != null && !new MemtableEntry(before).isRemoval();
        recentHints.addAndGet((state == null ? 0 : 1) - (replacesHint ? 1 : 0));
    }

    private enum Presence {
        PRESENT,
        ABSENT,
        /**
         * The file can't be read now. The count then errs on the high side, because nothing looks for hints where none
         * are counted.
         */
        UNKNOWN
    }

    private Presence presence(HintId id) {
        if (!hasAny(id.owner(), id.partition())) {
            return Presence.ABSENT;
        }
        byte[] rowKey = StateKeys.of(id);
        byte[] newest = recent.get(rowKey, MemtableEntry.HEADER_BYTES);
        try {
            boolean present = newest != null ? !new MemtableEntry(newest).isRemoval() : file.contains(rowKey);
            return present ? Presence.PRESENT : Presence.ABSENT;
        } catch (StoreBrokenException unavailable) {
            return Presence.UNKNOWN;
        }
    }

    /**
     * @throws StoreBrokenException while the file can't be read: otherwise a hint that is there could be overwritten
     */
    @Override
    public VersionSet read(int partition, Key key) {
        VersionSet merged = VersionSet.EMPTY;
        List<Map.Entry<NodeId, AtomicIntegerArray>> owners = countsOfNodes;
        for (int i = 0; i < owners.size(); i++) {
            Map.Entry<NodeId, AtomicIntegerArray> owner = owners.get(i);
            if (owner.getValue().get(partition) > 0) {
                VersionSet hinted = read(new HintId(owner.getKey(), partition, key));
                merged = hinted == null ? merged : merged.mergeAndRemember(hinted);
            }
        }
        return merged;
    }

    /** @throws StoreBrokenException while the file can't be read, for the same reason */
    @Override
    public @Nullable VersionSet read(int partition, Key key, NodeId owner) {
        return hasAny(owner, partition) ? read(new HintId(owner, partition, key)) : null;
    }

    private @Nullable VersionSet read(HintId id) {
        byte[] rowKey = StateKeys.of(id);
        byte[] newest = recent.get(rowKey, PackedMap.WHOLE);
        if (newest == null) {
            return file.read(rowKey);
        }
        MemtableEntry entry = new MemtableEntry(newest);
        return entry.isRemoval() ? null : entry.state();
    }

    @Override
    public List<Hint> next(NodeId owner, int partition, int limit, long maxBytes) {
        AtomicIntegerArray waiting = counts.get(owner);
        if (waiting == null || waiting.get(partition) == 0 || limit <= 0) {
            return List.of();
        }
        List<Hint> found = new ArrayList<>();
        long bytes = 0;
        for (HintId id : firstIdsIfAvailable(owner, partition, limit)) {
            VersionSet state = bytes < maxBytes ? readIfAvailable(id) : null;
            if (state != null) {
                found.add(new Hint(partition, id.key(), owner, state));
                bytes += StateCodec.sizeHint(state);
            }
        }
        return Collections.unmodifiableList(found);
    }

    @Override
    public List<Hint> first(NodeId owner, int partition, int limit) {
        if (!hasAny(owner, partition)) {
            return List.of();
        }
        List<Hint> found = new ArrayList<>();
        for (HintId id : firstIds(owner, partition, limit)) {
            VersionSet state = read(id);
            if (state != null) {
                found.add(new Hint(partition, id.key(), owner, state));
            }
        }
        return Collections.unmodifiableList(found);
    }

    private @Nullable VersionSet readIfAvailable(HintId id) {
        try {
            return read(id);
        } catch (StoreBrokenException unavailable) {
            return null;
        }
    }

    /** As {@link #firstIds}. If the file can't be read, only the hints in memory, so that these are delivered. */
    private List<HintId> firstIdsIfAvailable(NodeId owner, int partition, int limit) {
        try {
            return firstIds(owner, partition, limit);
        } catch (StoreBrokenException unavailable) {
            return recentIds(start(owner, partition), limit);
        }
    }

    /** The first {@code limit} hints for one owner in one partition. */
    private List<HintId> firstIds(NodeId owner, int partition, int limit) {
        List<HintId> ids = idsFrom(start(owner, partition), limit);
        if (!ids.isEmpty()) {
            startsOf(owner).set(partition, ids.getFirst());
        }
        if (ids.size() < limit) {
            // These are all. A count that stayed too high would block the purge of the partition's tombstones, which
            // waits until no hints are left.
            countsOf(owner).set(partition, ids.size());
        }
        return ids;
    }

    private List<HintId> idsFrom(HintId start, int limit) {
        List<HintId> ids;
        long flushesBefore;
        // A flush may take a removal out of memory while the file's earlier version is being read. Then read again.
        do {
            flushesBefore = flushes.get();
            ids = recentIds(start, limit);
            // Adds the file's hints to ids, except those that a change in memory has replaced or removed.
            file.first(start, limit, id -> recent.get(StateKeys.of(id), /* maxBytes= */ 0) == null, ids);
        } while (flushesBefore != flushes.get());
        return ids.stream().sorted().distinct().limit(limit).toList();
    }

    @Override
    public List<Key> keys(NodeId owner, int partition, @Nullable Key after, int limit) {
        if (!hasAny(owner, partition)) {
            return List.of();
        }
        List<HintId> ids = after == null
                ? firstIds(owner, partition, limit)
                // One more, because the search includes the key "after" itself.
                : idsFrom(new HintId(owner, partition, after), limit + 1);
        return ids.stream()
                .map(HintId::key)
                .filter(key -> !Objects.equals(key, after))
                .limit(limit)
                .toList();
    }

    boolean hasAny(NodeId owner, int partition) {
        AtomicIntegerArray waiting = counts.get(owner);
        return waiting != null && waiting.get(partition) > 0;
    }

    private HintId start(NodeId owner, int partition) {
        HintId start = startsOf(owner).get(partition);
        return start == null ? new HintId(owner, partition, new Key("", LEAST_NAME)) : start;
    }

    private AtomicReferenceArray<HintId> startsOf(NodeId owner) {
        return starts.computeIfAbsent(owner, o -> new AtomicReferenceArray<>(partitions));
    }

    private List<HintId> recentIds(HintId start, int limit) {
        List<HintId> ids = new ArrayList<>();
        byte[] prefix = StateKeys.prefix(start.owner(), start.partition());
        for (PackedMap.Entry entry :
                recent.entries(StateKeys.of(start), /* backwards= */ false, MemtableEntry.HEADER_BYTES)) {
            if (ids.size() == limit || !IndexKeys.startsWith(entry.key(), prefix)) {
                break;
            }
            if (!new MemtableEntry(entry.value()).isRemoval()) {
                ids.add(StateKeys.hint(entry.key()));
            }
        }
        return ids;
    }

    @Override
    public boolean hasAny(int partition) {
        List<Map.Entry<NodeId, AtomicIntegerArray>> owners = countsOfNodes;
        for (int i = 0; i < owners.size(); i++) {
            if (owners.get(i).getValue().get(partition) > 0) {
                return true;
            }
        }
        return mayReappear(partition);
    }

    @Override
    public boolean mayReappear(int partition) {
        return pendingDrops.hasAny(partition);
    }

    @Override
    public boolean takesDrops() {
        return pendingDrops.hasRoom();
    }

    @Override
    public SortedMap<NodeId, Long> counts() {
        SortedMap<NodeId, Long> totals = new TreeMap<>();
        countsOfNodes.forEach(owner -> {
            long total = total(owner.getKey());
            if (total > 0) {
                totals.put(owner.getKey(), total);
            }
        });
        return totals;
    }

    /**
     * Writes the changes in memory to the file. Returns true, because nothing ever has to wait for a later checkpoint.
     */
    public boolean flush() {
        if (recent.isEmpty()) {
            return true;
        }
        // Only entries up to this sequence number leave memory afterwards. Later ones may have missed the write.
        long sequenceNumber = recent.sequenceNumber();
        file.write(recent.entries(PackedMap.WHOLE));
        flushes.incrementAndGet();
        for (PackedMap.Entry entry : recent.entries(MemtableEntry.HEADER_BYTES)) {
            if (recent.remove(entry.key(), sequenceNumber) && !new MemtableEntry(entry.value()).isRemoval()) {
                recentHints.decrementAndGet();
            }
        }
        return true;
    }

    /** Quarantines the file, in which a checkpoint has read wrong bytes. */
    public void quarantineAfterFailedChange(Throwable failure) {
        file.quarantine(new StoreBrokenException("the hint file can't be changed: " + failure, failure));
    }
}
