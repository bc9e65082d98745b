package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.memory.PackedMap;
import dev.gramme.storage.partition.PartitionMemtable.Layer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Appends a partition's memtable to the commit log again. A segment of the log can be deleted only when the files have
 * all its changes. So while the partition's file is unavailable, the log would otherwise keep growing until the disk is
 * full.
 *
 * <p>Each log entry is atomic, and ends with a purge that carries the partition's purged fence.
 *
 * <p>A replay must end with the newest state of each key. So the memtable is locked while a log entry is made and
 * queued: the entry has the newest states, and each later change follows it in the log. If the node crashes before the
 * old segments are deleted, they are replayed first, and that does no harm.
 */
final class RepeatedChanges {
    /** Of changes in one log entry. Writes of clients may come between two entries. */
    static final int LOG_ENTRY_BYTES = 256 << 10;

    private RepeatedChanges() {}

    /**
     * Writes the changes, and waits until the log has fsynced them.
     *
     * @return whether the log has all changes again. Always false if the partition was dropped and its file is not
     *     removed yet, because only the older segments have the drop
     */
    static boolean write(
            int partition, PartitionMemtable memtable, Predicate<List<Mutation>> append, BooleanSupplier fsync) {
        Layer layer = memtable.top();
        if (layer.hidesFile()) {
            return false;
        }
        Iterator<PackedMap.Entry> keys =
                layer.states().byToken().entries(/* maxBytes= */ 0).iterator();
        boolean isDurable;
        do {
            boolean isQueued;
            synchronized (memtable) {
                // Another top layer means that the partition was dropped meanwhile. These states would follow the drop
                // in the log, and a replay would bring them back.
                isQueued = memtable.top() == layer && append.test(nextLogEntry(partition, layer, keys));
            }
            isDurable = isQueued && fsync.getAsBoolean();
        } while (isDurable && keys.hasNext());
        return isDurable;
    }

    private static List<Mutation> nextLogEntry(int partition, Layer layer, Iterator<PackedMap.Entry> keys) {
        List<Mutation> logEntry = new ArrayList<>();
        List<KeyDigest> removed = new ArrayList<>();
        int bytes = 0;
        while (bytes < LOG_ENTRY_BYTES && keys.hasNext()) {
            byte[] next = keys.next().key();
            // Not from the iterator, which may have read this state before the last log entry was made.
            MemtableEntry entry = layer.states().get(next, PackedMap.WHOLE);
            if (entry != null) {
                Key key = StateKeys.key(next);
                VersionSet state = entry.state();
                logEntry.add(new Mutation.SetState(partition, key, state));
                if (entry.isRemoval()) {
                    // A purge removes a key only if its state has the given digest, and the file's state is unknown. So
                    // a removal is logged as an empty state, and then the purge of that state.
                    removed.add(new KeyDigest(key, StateDigest.of(state)));
                }
                bytes += next.length + entry.bytes().length;
            }
        }
        // Also if no key was removed: the log fsyncs purges whatever durability is configured.
        logEntry.add(new Mutation.Purge(partition, layer.purgedFence(), removed));
        return logEntry;
    }
}
