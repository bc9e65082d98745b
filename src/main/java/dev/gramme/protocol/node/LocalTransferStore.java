package dev.gramme.protocol.node;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.IncompletePartitions;
import dev.gramme.protocol.core.StateComparison;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.BackupRestore;
import dev.gramme.protocol.replica.PartitionWriter;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.protocol.transfer.TransferStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This plane's replica as transfers and exchanges use it. The store itself reports when it is broken; here a broken
 * store only means null or false.
 */
final class LocalTransferStore implements TransferStore {
    private final PartitionWriter partitionWriter;
    private final BackupRestore backupRestore;
    private final ReplicaStore store;
    private final IncompletePartitions incompletePartitions;

    LocalTransferStore(Replica replica, ReplicaStore store, IncompletePartitions incompletePartitions) {
        this.partitionWriter = replica.partitionWriter();
        this.backupRestore = replica.backupRestore();
        this.store = store;
        this.incompletePartitions = incompletePartitions;
    }

    @Override
    public @Nullable Page page(int partition, @Nullable Key after, @Nullable Key until, int maxBytes) {
        try {
            ReplicaStore.Page page = store.scan(partition, after, until, maxBytes, ReplicaStore.LEAST_ENTRY_BYTES);
            List<Message.KeyState> entries = new ArrayList<>(page.entries().size());
            for (ReplicaStore.Entry entry : page.entries()) {
                entries.add(new Message.KeyState(entry.key(), StateDigest.of(entry.state()), entry.state()));
            }
            return new Page(entries, page.complete());
        } catch (StoreBrokenException e) {
            return null;
        }
    }

    @Override
    public @Nullable VersionSet ownState(int partition, Key key) {
        try {
            return store.read(partition, key);
        } catch (StoreBrokenException e) {
            return null;
        }
    }

    @Override
    public boolean holds(int partition) {
        return store.holds(partition);
    }

    @Override
    public IncompletePartitions incompletePartitions() {
        return incompletePartitions;
    }

    @Override
    public boolean isWritable() {
        return store.isWritable();
    }

    @Override
    public @Nullable StateComparison compare(int partition, List<Message.KeyState> offers) {
        try {
            return partitionWriter.compare(partition, offers);
        } catch (StoreBrokenException e) {
            return null;
        }
    }

    @Override
    public @Nullable List<Long> merge(
            int partition, List<Message.KeyState> entries, ClusterState clusterState, Now now, Effects out) {
        try {
            return partitionWriter.merge(partition, entries, clusterState, now, out);
        } catch (StoreBrokenException e) {
            return null;
        }
    }

    @Override
    public boolean storeHints(
            List<Message.KeyState> entries, long fence, ClusterState clusterState, Now now, Effects out) {
        try {
            backupRestore.restore(entries, fence, clusterState, now, out);
            return true;
        } catch (StoreBrokenException e) {
            return false;
        }
    }
}
