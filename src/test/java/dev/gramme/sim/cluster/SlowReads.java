package dev.gramme.sim.cluster;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.reads.ReadLane;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.reads.DiskRead;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.sim.disk.SimFileTransferStore;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The cache and the reading threads of one process, in a scenario with slow reads. The cache holds only a few keys. A
 * read sees the disk at a random moment, and its loop learns the result at a later one, so other events overtake it on
 * both sides. Background reads sometimes outlast a purge round or a phase of a ring change.
 */
final class SlowReads {
    private final SimNode node;
    private final NodeProcess process;
    private final Randomness random;
    private final int capacity;
    private final SimFileTransferStore bulk;
    private final SequencedSet<Key> cached = new LinkedHashSet<>();
    private Runnable keepLastFetched = () -> {};
    private long hungUntilNanos;

    SlowReads(SimNode node, NodeProcess process, long bootId) {
        this.node = node;
        this.process = process;
        this.random = node.cluster().random().fork("reads of " + node.id() + " in run " + bootId);
        this.capacity = random.pick(List.of(1, 4, 16));
        this.bulk = new SimFileTransferStore(node, random.fork("bulk copies"));
    }

    void hang(long nanos) {
        hungUntilNanos = node.cluster().timeline().nowNanos() + nanos;
    }

    SimFileTransferStore fileTransfers() {
        return bulk;
    }

    boolean isCached(Key key) {
        return cached.contains(key);
    }

    /** Stands for the traffic of other keys, so that writes of requests in flight overtake reads of later ones. */
    void eventEnded() {
        if (!cached.isEmpty() && random.chance(0.2 / capacity)) {
            cached.removeFirst();
        }
    }

    /** One state in ten counts as large, whatever its size. */
    ReplicaStore.@Nullable Fetched fetched(int partition, int generation, Key key, VersionSet state, int maxBytes) {
        if (maxBytes < Integer.MAX_VALUE && (random.chance(0.1) || StateCodec.sizeHint(state) > maxBytes)) {
            return null;
        }
        keepLastFetched = () -> {
            if (generation == node.disk().generation(partition)) {
                node.cluster().cachedStates().cached(node, key, state);
                cached.addLast(key);
                if (cached.size() > capacity) {
                    cached.removeFirst();
                }
            }
        };
        return new ReplicaStore.Fetched(StateCodec.sizeHint(state), keepLastFetched);
    }

    void start(int loop, DiskRead read) {
        later(read, () -> {
            keepLastFetched = () -> {};
            read.run();
            Runnable keep = keepLastFetched;
            later(read, () -> {
                if (node.cluster().tampering().cachesOvertakenReads()) {
                    keep.run();
                }
                process.post(loop, new DataEvent.ReadEnded(read));
            });
        });
    }

    private void later(DiskRead read, Runnable step) {
        boolean isBackground = read.lane() == ReadLane.BACKGROUND || read.lane() == ReadLane.BULK;
        boolean mayStall = node.disk().isSlow() || isBackground;
        long meanNanos = random.chance(0.03) ? (mayStall ? 150 : 5) * Timeline.MILLI : Timeline.MILLI / 2;
        long hungNanos = Math.max(0, hungUntilNanos - node.cluster().timeline().nowNanos());
        long nanos = hungNanos + random.exponential(meanNanos);
        if (!isBackground) {
            node.disk().takes(nanos);
        }
        node.cluster().timeline().after(nanos, () -> node.run(process, step));
    }
}
