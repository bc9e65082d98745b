package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.Register;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.dataplane.reads.ParkedEvents;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.StoreBrokenException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of what the requests of one data plane are waiting for, by key: a queue, the disk, a transaction's lock,
 * or other replicas. The runtime samples it to report where a slow request spends its time. It is valid until the
 * plane's next event.
 *
 * <p>{@link DataPlane#waits} fills it by having each request in progress call {@link #waits}. Parked requests have not
 * begun and are looked up separately.
 */
public final class KeyWaits implements Wait.Observer {
    private final NodeId self;
    private final ReplicaStore store;
    private final ParkedEvents parked;
    private final ClusterState cluster;

    /** Used only for lookups. */
    private final Map<Key, Wait> byKey = new HashMap<>();

    KeyWaits(NodeId self, ReplicaStore store, ParkedEvents parked, ClusterState cluster) {
        this.self = self;
        this.store = store;
        this.parked = parked;
        this.cluster = cluster;
    }

    /** Returns the wait of the key's oldest request; null if it is unknown. */
    public @Nullable Wait of(Key key) {
        return parked.holdsRequestFor(key) ? Wait.DISK : byKey.get(key);
    }

    @Override
    public void waits(Key key, Wait wait) {
        byKey.putIfAbsent(key, wait);
    }

    /**
     * The lock that a transaction holds on the key; null if there is none, or if it is not in this node's memory. A
     * mere report must not make the loop wait for the disk.
     */
    @Override
    public @Nullable KeyLock knownLock(Key key) {
        int partition = cluster.partitionOf(key);
        if (!cluster.owns(self, partition) || !store.isInMemory(partition, key)) {
            return null;
        }
        try {
            return Register.of(store.read(partition, key)).lock();
        } catch (StoreBrokenException unknown) {
            return null;
        }
    }
}
