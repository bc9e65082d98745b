package dev.gramme.sim.cost;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.History;
import java.util.ArrayList;
import java.util.List;

/** Checks that small writes to other buckets, a plain and a strong one, all succeed at their first attempt. */
final class BystanderIsServed {
    private static final long PAUSE_NANOS = 250 * Timeline.MILLI;

    private final SimCluster cluster;
    private final List<String> findings = new ArrayList<>();
    private int writes;
    private long slowestNanos;

    BystanderIsServed(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Writes at the first two nodes, which no case stops. */
    void begin() {
        String name = "small" + ++writes;
        Key key = Key.of(writes % 2 == 0 ? Bucket.STRONG : Bucket.SIBLINGS, name);
        Content value = Content.value(Bytes.utf8(name), "text/plain").withIdempotencyKey(Bytes.utf8(name));
        long askedNanos = cluster.timeline().nowNanos();
        cluster.nodes()
                .get(writes / 2 % 2)
                .process()
                .put(new PutCommand(key, CausalContext.EMPTY, 0, value, RequestOptions.DEFAULT), outcome -> {
                    slowestNanos = Math.max(slowestNanos, cluster.timeline().nowNanos() - askedNanos);
                    if (!(outcome instanceof PutOutcome.Written)) {
                        findings.add(
                                "the write of " + key + " at " + History.seconds(askedNanos) + " ended as " + outcome);
                    }
                });
        cluster.timeline().after(PAUSE_NANOS, this::begin);
    }

    long slowestMillis() {
        return slowestNanos / Timeline.MILLI;
    }

    List<String> findings() {
        return findings;
    }
}
