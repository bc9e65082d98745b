package dev.gramme.protocol.node;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.Register;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.node.reads.ParkedEvents;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.StoreBrokenException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of what the requests of one data plane are waiting for, by key. The runtime samples it through {@link
 * DataPlane#waits} to report where a slow request spends its time. It is valid until the plane's next event.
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
