package dev.gramme.protocol.dataplane.reads;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.coordinator.OwnDisk;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.ReadLane;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.PlaneEffects;
import dev.gramme.protocol.replica.ReplicaStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Brings the states of keys from the disk into the cache of one data loop, which should not wait for the disk. Each
 * read is handed to another thread as a {@link DataEffect.Read}, and its listeners are called back on the loop.
 * Everything that waits for the same key shares one read. If the loop changes the key during the read, the result is
 * discarded. Not thread-safe.
 */
public final class KeyLoads implements OwnDisk {
    /** A larger state is read by the threads of {@link ReadLane#LARGE}, so that it does not delay the small reads. */
    public static final int MAX_SMALL_BYTES = 128 << 10;

    /** When a read has taken this long, the loop's own reads fail instead of joining it. */
    static final int HUNG_MILLIS = 1_000;

    interface Listener {
        boolean hasEnded();

        /** @param sizeBytes 0 if the read has failed */
        void loaded(int sizeBytes, ClusterState cluster, PlaneEffects out);
    }

    private final NodeId self;
    private final LoopPartitions loopPartitions;
    private final ReplicaStore store;

    /** The oldest first. */
    private final Map<Key, Load> inFlight = new LinkedHashMap<>();

    private boolean isStalled;
    private boolean isHung;

    public KeyLoads(NodeId self, LoopPartitions loopPartitions, ReplicaStore store) {
        this.self = self;
        this.loopPartitions = loopPartitions;
        this.store = store;
    }

    /** Whether this loop owns the key, and would have to read a file for its state. */
    boolean isOnDisk(Key key, ClusterState cluster) {
        int partition = cluster.partitionOf(key);
        return loopPartitions.contains(partition)
                && cluster.owns(self, partition)
                && !store.isInMemory(partition, key)
                && store.hasFile(partition);
    }

    /**
     * Decides whether the disk is stalled or hung. Reads are timed from the first call that sees them. Only small ones
     * count, because a large one takes long on a healthy disk too. While it is stalled, requests go to other owners.
     * While it is hung, reads on the loop itself also fail at once, because one would stop all keys of the loop.
     */
    void checkForStall(long timeoutNanos, long nowNanos) {
        isStalled = false;
        isHung = false;
        for (Load load : inFlight.values()) {
            load.sinceNanos = Math.min(load.sinceNanos, nowNanos);
            if (load.lane == ReadLane.SMALL && nowNanos - load.sinceNanos >= timeoutNanos) {
                isStalled = true;
                isHung = nowNanos - load.sinceNanos >= HUNG_MILLIS * EventContext.NANOS_PER_MILLI;
                return;
            }
        }
    }

    @Override
    public boolean isHung() {
        return isHung;
    }

    int inFlight() {
        return inFlight.size();
    }

    /**
     * Whether requests for the key should skip this node's slow disk. They could not reach a majority without it if too
     * few other owners are up, and then waiting is better than failing.
     */
    @Override
    public boolean isStalled(Key key, ClusterState cluster) {
        if (!isStalled) {
            return false;
        }
        Ring ring = cluster.view().ring();
        long others = ring.owners(cluster.partitionOf(key)).stream()
                .filter(owner -> !owner.equals(self) && cluster.view().isWritable(owner))
                .count();
        return others >= ring.majority();
    }

    @Override
    public boolean isBypassed(Key key, ClusterState cluster) {
        return isStalled(key, cluster) && isOnDisk(key, cluster);
    }

    void load(int partition, Key key, @Nullable BackgroundWork work, Listener listener, PlaneEffects out) {
        Load load = inFlight.get(key);
        if (load == null) {
            load = new Load(partition, key, work);
            inFlight.put(key, load);
            out.add(new DataEffect.Read(load));
        }
        // Requests give up on a stalled read, and would pile up here for as long as it takes.
        if (isStalled) {
            load.listeners.removeIf(Listener::hasEnded);
        }
        load.listeners.add(listener);
    }

    /**
     * Marks the reads in flight that a write makes stale. Must be called for each log entry, at the end of its event.
     */
    public void written(List<Mutation> logEntry) {
        if (inFlight.isEmpty()) {
            return;
        }
        for (Mutation mutation : logEntry) {
            if (mutation instanceof Mutation.SetState set) {
                overtake(set.key());
            } else if (mutation instanceof Mutation.Purge purge) {
                purge.keys().forEach(purged -> overtake(purged.key()));
            }
        }
    }

    private void overtake(Key key) {
        Load load = inFlight.get(key);
        if (load != null) {
            load.isOvertaken = true;
        }
    }

    private final class Load extends DiskRead {
        private final int partition;
        /** Changes in the store if the partition is dropped or loses data. The state is then not cached. */
        private final int generation;

        private final Key key;
        private final @Nullable BackgroundWork work;
        private final List<Listener> listeners = new ArrayList<>(1);
        private ReadLane lane = ReadLane.SMALL;
        private long sinceNanos = Long.MAX_VALUE;
        /**
         * Set by {@link #run} on another thread. Null afterwards if the read failed, or the state is too large for the
         * lane.
         */
        private ReplicaStore.@Nullable Fetched fetched;

        private boolean hasFailed;
        /** Whether the loop has written or purged the key during the read, so that the result is stale. */
        private boolean isOvertaken;

        Load(int partition, Key key, @Nullable BackgroundWork work) {
            this.partition = partition;
            this.generation = store.generation(partition);
            this.key = key;
            this.work = work;
        }

        @Override
        public ReadLane lane() {
            return lane;
        }

        @Override
        public @Nullable BackgroundWork work() {
            return work;
        }

        @Override
        public void run() {
            try {
                fetched = store.fetch(
                        partition, generation, key, lane == ReadLane.SMALL ? MAX_SMALL_BYTES : Integer.MAX_VALUE);
            } catch (UnreadableException alreadyReported) {
                // The listeners find out when they read the key themselves.
                hasFailed = true;
            }
        }

        @Override
        public void ended(EventContext event, PlaneEffects out) {
            if (!isOvertaken && !hasFailed) {
                if (fetched == null) {
                    // Too large for the lane of small reads: read it again in the other lane.
                    lane = ReadLane.LARGE;
                    out.add(new DataEffect.Read(this));
                    return;
                }
                fetched.keep().run();
            }
            inFlight.remove(key);
            // The disk has answered. Reads must work again for the listeners, who can't wait for the next check.
            isHung = false;
            int sizeBytes = fetched == null ? 0 : fetched.sizeBytes();
            listeners.forEach(listener -> listener.loaded(sizeBytes, event.cluster(), out));
        }

        @Override
        public boolean mayWaitAtEnd() {
            return false;
        }
    }
}
