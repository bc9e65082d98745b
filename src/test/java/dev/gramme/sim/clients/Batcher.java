package dev.gramme.sim.clients;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A client that sends batches. As {@code POST /v1/batch} does, the asked node carries out the operations on one key in
 * order, and all others at the same time. If a write is not acknowledged, or the answer gets lost, the client sends the
 * whole batch again with the same idempotency keys.
 */
public final class Batcher {
    /** Batches write without contexts, so fewer keys would reach the limit of siblings. */
    private static final int KEYS = 60;

    private static final int MAX_OPERATIONS = 24;
    private static final int MAX_ATTEMPTS = 3;
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final double LOST_ANSWER_SHARE = 0.2;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final RecordedRequests requests;
    private final RequestOptions options;
    private boolean finished;

    public Batcher(SimCluster cluster) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("batcher");
        this.requests = new RecordedRequests(cluster, "batcher");
        int quorum = cluster.bucketQuorum();
        this.options = RequestOptions.DEFAULT
                .withQuorum(random.chance(0.5) ? Quorum.STRICT : Quorum.SLOPPY)
                .withR(cluster.scenario().replicas() + 1 - quorum)
                .withW(quorum)
                .withTimeoutMillis(TIMEOUT_MILLIS);
    }

    public void begin() {
        timeline.after(random.exponential(Timeline.SECOND / 2), () -> {
            if (!finished) {
                send(newBatch(), 1);
            }
        });
    }

    /** Begins no other batch from now on. */
    public void finish() {
        finished = true;
    }

    /** Returns the operations on each key. A null is a get. */
    private SortedMap<Key, List<@Nullable Write>> newBatch() {
        SortedMap<Key, List<@Nullable Write>> batch = new TreeMap<>();
        for (int i = 1 + random.below(MAX_OPERATIONS); i > 0; i--) {
            String bucket = random.chance(0.5) ? Bucket.SIBLINGS : Bucket.LAST_WRITE_WINS;
            Key key = cluster.key(bucket, "cold", random.below(KEYS));
            Write write = random.chance(0.3)
                    ? null
                    : cluster.history().write("batcher", key, random.chance(0.1), CausalPast.NOTHING, 0);
            batch.computeIfAbsent(key, ignored -> new ArrayList<>()).add(write);
        }
        return batch;
    }

    private void send(SortedMap<Key, List<@Nullable Write>> batch, int attempt) {
        List<NodeProcess> serving = cluster.serving();
        if (serving.isEmpty()) {
            begin();
            return;
        }
        NodeProcess process = random.pick(serving);
        int[] keysLeft = {batch.size()};
        boolean[] isAcknowledged = {!random.chance(LOST_ANSWER_SHARE)};
        batch.forEach((key, operations) -> run(process, key, operations, 0, isAcknowledged, () -> {
            if (--keysLeft[0] == 0) {
                if (isAcknowledged[0] || attempt == MAX_ATTEMPTS || finished) {
                    cluster.reached(RareCase.BATCH_ENDED);
                    begin();
                } else {
                    send(batch, attempt + 1);
                }
            }
        }));
    }

    private void run(
            NodeProcess process,
            Key key,
            List<@Nullable Write> operations,
            int next,
            boolean[] isAcknowledged,
            Runnable then) {
        if (next == operations.size()) {
            then.run();
            return;
        }
        Runnable goOn = () -> run(process, key, operations, next + 1, isAcknowledged, then);
        Write write = operations.get(next);
        if (write == null) {
            requests.get(process, key, options, ignored -> goOn.run());
        } else {
            requests.put(process, write, options, outcome -> {
                isAcknowledged[0] &= outcome instanceof PutOutcome.Written;
                goOn.run();
            });
        }
    }
}
