package dev.gramme.sim.clients;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Write;

/** Reads what a returning owner has missed through nodes that are no owners, before a repair can hide the gap. */
public final class ReadsAfterReturn {
    private static final int MAX_KEYS = 20;

    private ReadsAfterReturn() {}

    public static void begin(SimCluster cluster, SimNode returning) {
        long untilNanos = cluster.timeline().nowNanos() + 2 * Timeline.SECOND;
        cluster.serving().forEach(reader -> readWhenUp(reader, returning, untilNanos));
    }

    private static void readWhenUp(NodeProcess reader, SimNode returning, long untilNanos) {
        SimCluster cluster = returning.cluster();
        if (cluster.timeline().nowNanos() > untilNanos) {
            return;
        }
        if (!reader.view().isReadable(returning.id())) {
            cluster.timeline().after(5 * Timeline.MILLI, () -> readWhenUp(reader, returning, untilNanos));
            return;
        }
        cluster.history().writes().reversed().stream()
                .map(Write::key)
                .distinct()
                .filter(key -> key.bucket().equals(Bucket.SIBLINGS) || Bucket.isLastWriteWins(key))
                .filter(key -> !reader.view().ring().owns(reader.node(), cluster.partitionOf(key)))
                .limit(MAX_KEYS)
                .forEach(key -> reader.get(new GetCommand(key, RequestOptions.DEFAULT), judgedByLiveCheckers -> {}));
    }
}
