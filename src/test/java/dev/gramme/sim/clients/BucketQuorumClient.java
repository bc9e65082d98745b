package dev.gramme.sim.clients;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.CausalPast;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads and writes {@link Bucket#CHOSEN} strictly, with that bucket's quorums. One of these is N, which fails during
 * most faults, so the client keeps a low, fixed rate instead of waiting for its answers.
 */
public final class BucketQuorumClient {
    private static final String NAME = "chosen";
    private static final int KEYS = 8;
    private static final long INTERVAL_NANOS = 600 * Timeline.MILLI;

    private final SimCluster cluster;
    private final Randomness random;
    private final RecordedRequests requests;
    private boolean finished;

    public BucketQuorumClient(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random().fork(NAME);
        this.requests = new RecordedRequests(cluster, NAME);
    }

    /** Does nothing unless the scenario has the bucket. */
    public void begin() {
        if (cluster.bucketQuorums().of(Bucket.CHOSEN) instanceof BucketQuorums.Choice choice) {
            RequestOptions options =
                    RequestOptions.STRICT.withR(choice.r()).withW(choice.w()).withTimeoutMillis(1_500);
            update(cluster.sites().adapted(options, /* isLocal= */ false));
        }
    }

    public void finish() {
        finished = true;
    }

    private void update(RequestOptions options) {
        Key key = Key.of(Bucket.CHOSEN, NAME + random.below(KEYS));
        atAnyNode(reader -> requests.get(reader, key, options, outcome -> {
            CausalPast past = outcome instanceof GetOutcome.Read read
                    ? cluster.history().pastOf(read.versions(), read.fastest())
                    : CausalPast.NOTHING;
            atAnyNode(writer ->
                    requests.put(writer, cluster.history().write(NAME, key, false, past, 0), options, ignored -> {}));
        }));
        if (!finished) {
            cluster.timeline().after(INTERVAL_NANOS, () -> update(options));
        }
    }

    private void atAnyNode(Consumer<NodeProcess> request) {
        List<NodeProcess> working = cluster.serving().stream()
                .filter(process -> cluster.node(process.node()).isWorking())
                .toList();
        if (!finished && !working.isEmpty()) {
            request.accept(random.pick(working));
        }
    }
}
