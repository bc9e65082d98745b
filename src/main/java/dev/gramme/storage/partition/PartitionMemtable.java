package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.memory.Cells;
import dev.gramme.storage.memory.PackedMap;
import dev.gramme.storage.partition.files.KnownFiles;
import dev.gramme.storage.sstable.StateHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one partition that its file does not hold yet: new states, removals of purged keys, the purged fence,
 * and <em>drops</em>. A drop discards the whole partition, for example because the node no longer owns it.
 *
 * <p>A drop puts a new, empty {@link Layer} on top. Readers see only the top layer, and through it the file, unless the
 * layer hides the file. Once the drop is durable, the layers below are forgotten, and the first checkpoint that begins
 * after that deletes the file.
 *
 * <p>The partition's data loop sets states and drops. The log's thread confirms drops. The checkpoint's thread removes
 * what it has written.
 *
 * <p>A <em>quarantine</em> is a drop that keeps the data for an operator: its lower layers stay until the checkpoint
 * has written them to the file and moved that aside.
 */
public final class PartitionMemtable {
    /** The progress of a drop. */
    private enum Stage {
        /** It waits for the log, so a crash would undo it. */
        PENDING,
        DURABLE,
        /** It was durable before the current checkpoint began, which may carry it out. */
        READY
    }

    /** Hides everything below it from readers. */
    public static final class Drop {
        private volatile Stage stage = Stage.PENDING;
        /** Whether the checkpoint moves what is below to the quarantine, instead of deleting it. */
        private final boolean quarantines;

        /** The layer that was on top before; null once it is forgotten. */
        private @Nullable Layer below;

        private Drop(Layer below, boolean quarantines) {
            this.below = below;
            this.quarantines = quarantines;
        }
    }

    /**
     * @param drop hides the file and the layers below; null if readers see the file through this layer
     * @param highestPurgedFence only grows
     */
    record Layer(RecentStates states, @Nullable Drop drop, AtomicReference<PurgeFence> highestPurgedFence) {
        PurgeFence purgedFence() {
            return highestPurgedFence.get();
        }

        private @Nullable Layer below() {
            return drop == null ? null : drop.below;
        }

        boolean hidesFile() {
            return drop != null;
        }

        boolean quarantinesFile() {
            return drop != null && drop.quarantines;
        }

        /** Whether the current checkpoint may carry out the drop. */
        boolean isReady() {
            return drop != null && drop.stage == Stage.READY;
        }
    }

    private final Cells memory;
    private volatile Layer top;
    /** Of the states in all layers. */
    private volatile long bytes;

    /**
     * @param memory shared with the other partitions and the hints
     * @param purgedFence of the file
     */
    PartitionMemtable(Cells memory, PurgeFence purgedFence) {
        this.memory = memory;
        this.top = newLayer(/* drop= */ null, purgedFence);
    }

    private Layer newLayer(@Nullable Drop drop, PurgeFence purgedFence) {
        return new Layer(new RecentStates(memory), drop, new AtomicReference<>(purgedFence));
    }

    /** The memory that its states take. */
    long bytes() {
        return bytes;
    }

    /** The caller holds the lock. */
    private void countBytes() {
        long sum = 0;
        for (Layer layer = top; layer != null; layer = layer.below()) {
            sum += layer.states.bytes();
        }
        bytes = sum;
    }

    Layer top() {
        return top;
    }

    synchronized void set(Key key, MemtableEntry entry) {
        top.states.put(StateKeys.of(key), entry);
        countBytes();
    }

    /**
     * Sets a state, and notes which one the file has if the key is new here.
     *
     * @param seen the top layer when the caller read {@code replaced}
     * @param revision of the file before that
     * @param replaced the state that readers have seen so far; it returns null if that is not known
     */
    synchronized void set(
            Key key, MemtableEntry entry, Layer seen, int revision, Supplier<@Nullable StateHeader> replaced) {
        // A flush subtracts the noted state from the file's Merkle leaves, so a wrong note would corrupt them. The
        // replaced state is surely the file's only if no drop is involved and no flush was changing the file.
        boolean isOfFile = top == seen && !seen.hidesFile() && KnownFiles.isSettled(revision);
        long before = top.states.byToken().bytes();
        top.states.put(StateKeys.of(key), entry, revision, isOfFile ? replaced : () -> null);
        // An overwrite mostly takes the same cells. The maps by name grow only by a new key, and so with this one.
        if (top.states.byToken().bytes() != before) {
            countBytes();
        }
    }

    /** Returns the layer's present states for a flush, unaffected by later writes. {@link #thaw} must follow. */
    synchronized RecentStates.Frozen freeze(Layer layer) {
        return layer.states.freeze();
    }

    synchronized void thaw(Layer layer) {
        layer.states.thaw();
    }

    synchronized void raisePurgedFence(PurgeFence purgedFence) {
        top.highestPurgedFence.accumulateAndGet(purgedFence, PurgeFence::max);
    }

    /** Removes the states of {@code layer} that were set up to that sequence number. */
    void remove(Layer layer, long sequenceNumber) {
        for (PackedMap.Entry entry : layer.states.byToken().entries(/* maxBytes= */ 0)) {
            // Locks for one key at a time, so that the loop's writes need not wait for the whole pass.
            synchronized (this) {
                layer.states.remove(entry.key(), sequenceNumber);
                countBytes();
            }
        }
    }

    /** Hides everything from readers, and resets the purged fence to 0. */
    synchronized Drop drop() {
        return hide(/* quarantines= */ false, /* purgedFence= */ PurgeFence.NONE);
    }

    /**
     * Hides everything from readers, to be quarantined. Raises the purged fence to {@code purgedFence} if it was lower.
     */
    synchronized Drop quarantine(PurgeFence purgedFence) {
        return hide(/* quarantines= */ true, PurgeFence.max(purgedFence, top.purgedFence()));
    }

    private Drop hide(boolean quarantines, PurgeFence purgedFence) {
        Drop drop = new Drop(top, quarantines);
        top = newLayer(drop, purgedFence);
        return drop;
    }

    /** The log has made {@code drop} durable. */
    synchronized void confirm(Drop drop) {
        drop.stage = Stage.DURABLE;
        if (!drop.quarantines) {
            forgetBelow(drop);
            countBytes();
        }
    }

    private void forgetBelow(Drop drop) {
        for (Layer layer = drop.below; layer != null; layer = layer.below()) {
            layer.states.clear();
        }
        drop.below = null;
    }

    /** The layers that {@code layer} hides and the file does not hold, the oldest first. */
    synchronized List<Layer> layersBelow(Layer layer) {
        List<Layer> found = new ArrayList<>();
        Drop drop = layer.drop;
        while (drop != null && drop.below != null) {
            Layer below = drop.below;
            found.addFirst(below);
            // Below a drop that deletes the file there is nothing to keep.
            drop = below.drop != null && below.drop.quarantines ? below.drop : null;
        }
        return found;
    }

    /** A checkpoint is about to begin with a new log segment. It may carry out a drop that is durable by now. */
    synchronized void beginCheckpoint() {
        Drop drop = top.drop;
        if (drop != null && drop.stage == Stage.DURABLE) {
            drop.stage = Stage.READY;
        }
    }

    /** Whether a drop is not durable yet. */
    boolean awaitsLog() {
        Drop drop = top.drop;
        return drop != null && drop.stage == Stage.PENDING;
    }

    /**
     * A checkpoint has carried out the drop of {@code layer}. The file holds nothing but what that layer does, so
     * readers may see it again.
     *
     * @return false if another drop came meanwhile, which hides the file too
     */
    synchronized boolean completeDrop(Layer layer) {
        if (top != layer) {
            return false;
        }
        if (layer.drop != null) {
            forgetBelow(layer.drop);
        }
        top = new Layer(layer.states, /* drop= */ null, layer.highestPurgedFence);
        countBytes();
        return true;
    }
}
