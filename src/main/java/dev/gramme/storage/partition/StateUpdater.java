package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Stub;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.partition.PartitionMemtable.Drop;
import dev.gramme.storage.partition.PartitionMemtable.Layer;
import dev.gramme.storage.partition.StateCache.Decoded;
import dev.gramme.storage.partition.files.PartitionFiles;
import dev.gramme.storage.sstable.StateHeader;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * The write side of the {@link StateStore}: sets and purges keys, and drops whole partitions. Each change goes to the
 * memtable, the Merkle tree and the cache together, so readers see it at once. Nothing here makes a change durable; the
 * caller also appends it to the commit log.
 *
 * <p>The changes of one partition must come one after the other, from its data loop or from the replay of the log. Only
 * {@link #confirm} is also called by the log's thread.
 */
public final class StateUpdater {
    private static final System.Logger LOG = System.getLogger(StateStore.class.getName());

    private final StateStore states;
    private final PartitionFiles files;
    private final PartitionMemtable[] memtables;
    private final LoopCaches caches;
    private final StoredMerkleTrees trees;
    private final AtomicIntegerArray drops;
    private final LongAdder shrunkBytes = new LongAdder();

    StateUpdater(
            StateStore states,
            PartitionFiles files,
            PartitionMemtable[] memtables,
            LoopCaches caches,
            StoredMerkleTrees trees) {
        this.states = states;
        this.files = files;
        this.memtables = memtables;
        this.caches = caches;
        this.trees = trees;
        this.drops = new AtomicIntegerArray(memtables.length);
    }

    /**
     * Estimates how many bytes in the files have become garbage since the start, because much smaller states, such as
     * tombstones, have replaced them. These hardly fill the memtables, so this figure triggers the checkpoint after
     * which the space can be freed. From any thread.
     */
    public long shrunkBytes() {
        return shrunkBytes.sum();
    }

    /** How often the partition was dropped or quarantined since the node started. */
    int drops(int partition) {
        return drops.get(partition);
    }

    /**
     * Replaces the key's state. Readers see it when this returns.
     *
     * @param entry the encoded form of that state
     */
    public void set(Mutation.SetState set, MemtableEntry entry) {
        int partition = set.partition();
        Key key = set.key();
        // The tree first: it reads the digest of the state that is being replaced.
        trees.beforeChange(partition, key, entry.digest());
        setInMemtable(partition, key, entry);
        caches.of(partition).put(partition, key, set.state(), entry);
    }

    /** Tells the memtable which state the entry replaces, if the cache knows it. Then the flush need not read that. */
    private void setInMemtable(int partition, Key key, MemtableEntry entry) {
        Layer top = memtables[partition].top();
        int revision = files.known().revision(partition);
        memtables[partition].set(key, entry, top, revision, () -> {
            Decoded cached = caches.of(partition).get(partition, key);
            if (cached == null) {
                shrunkBytes.add(bytesOfStubbedValues(entry));
                return null;
            }
            int replacedBytes = cached.digest() == 0 ? 0 : StateCodec.sizeHint(cached.state());
            // States of similar size fill the memtable as fast as they make garbage, and so trigger a checkpoint
            // anyway.
            if (replacedBytes > 2 * entry.size()) {
                shrunkBytes.add(replacedBytes - entry.size());
            }
            return StateHeader.ofSmall(cached.state(), cached.digest());
        });
    }

    /**
     * The size of the expired values that the entry's stubs stand for. A large value becomes a stub without ever being
     * cached, so only the stub tells how much space that frees.
     */
    private static long bytesOfStubbedValues(MemtableEntry entry) {
        // In a HIDDEN entry, any sibling that is no tombstone is a stub.
        return entry.visibility() != Visibility.HIDDEN
                ? 0
                : entry.state().values().stream()
                        .mapToLong(stub -> Stub.valueBytes(stub.content()))
                        .sum();
    }

    /**
     * Removes those of {@code keys} whose state still has the digest, and raises the purged fence. A key that can't be
     * read stays.
     */
    public void purge(int partition, PurgeFence purgedFence, List<KeyDigest> keys) {
        // The fence first: a checkpoint that sees the removals must see the fence too, and save it before the file
        // forgets the keys.
        memtables[partition].raisePurgedFence(purgedFence);
        for (KeyDigest purged : keys) {
            if (isUnchanged(partition, purged)) {
                Key key = purged.key();
                trees.beforeChange(partition, key, /* after= */ 0);
                setInMemtable(partition, key, MemtableEntry.of(null));
                caches.of(partition).remove(partition, key);
            }
        }
    }

    private boolean isUnchanged(int partition, KeyDigest purged) {
        try {
            return states.digest(partition, purged.key()) == purged.digest();
        } catch (StoreBrokenException broken) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "a key of partition {0} is not purged: {1}",
                    partition,
                    broken.getMessage());
            return false;
        }
    }

    /** Hides everything in the partition from readers, to be deleted. {@link #confirm} must follow. */
    public Drop drop(int partition) {
        return dropped(partition, memtables[partition].drop());
    }

    /**
     * Hides everything in the partition from readers, to be moved aside for an operator to inspect, and raises its
     * purged fence to {@code purgedFence}. {@link #confirm} must follow.
     */
    public Drop quarantine(int partition, PurgeFence purgedFence) {
        return dropped(partition, memtables[partition].quarantine(purgedFence));
    }

    private Drop dropped(int partition, Drop drop) {
        drops.incrementAndGet(partition);
        trees.dropped(partition);
        caches.of(partition).forget(partition);
        return drop;
    }

    /** The log has made {@code drop} durable. */
    public void confirm(int partition, Drop drop) {
        memtables[partition].confirm(drop);
    }
}
