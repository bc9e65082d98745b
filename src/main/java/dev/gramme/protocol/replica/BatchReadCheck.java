package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.ClusterState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes a read error fail all records of a batch. A write needs the record's earlier state, so a disk with a bad sector
 * would otherwise store only some of them. Not thread-safe.
 *
 * <p>The records are read at the first write, because a node that only forwards the batch must not wait for its disk.
 */
final class BatchReadCheck {
    private final NodeId self;
    private final ReplicaStore store;
    private final PendingStateView stateView;

    private List<Key> records = List.of();
    private boolean hasAnyBegun;
    private boolean isChecked;
    private @Nullable StoreBrokenException failure;

    BatchReadCheck(NodeId self, ReplicaStore store, PendingStateView stateView) {
        this.self = self;
        this.store = store;
        this.stateView = stateView;
    }

    void eventBegins() {
        begin(List.of());
        hasAnyBegun = false;
    }

    /** @param batch the records that the current event writes beneath one key; empty if it has no batch */
    void begin(List<Key> batch) {
        hasAnyBegun |= !batch.isEmpty();
        // Each put of a forwarded batch announces it when it returns to this node. The first check holds for all.
        if (!batch.equals(records)) {
            records = batch;
            isChecked = false;
            failure = null;
        }
    }

    boolean hasAnyBegun() {
        return hasAnyBegun;
    }

    List<Key> batchOf(Key key) {
        return !records.isEmpty() && key.isBeside(records.getFirst()) ? records : List.of();
    }

    /** @throws StoreBrokenException if the key belongs to the batch, and any record of that can't be read */
    void beforeWrite(Key key, boolean writesHints, ClusterState cluster) {
        if (batchOf(key).isEmpty()) {
            return;
        }
        if (!isChecked) {
            isChecked = true;
            try {
                records.forEach(record -> read(record, writesHints, cluster));
            } catch (StoreBrokenException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void read(Key record, boolean writesHints, ClusterState cluster) {
        int partition = cluster.partitionOf(record);
        if (cluster.owns(self, partition) && !store.isInMemory(partition, record)) {
            stateView.owned(partition, record);
        }
        if (writesHints) {
            stateView.hinted(partition, record);
        }
    }
}
