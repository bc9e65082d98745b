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
import dev.gramme.sim.scenario.Feature;
import java.util.List;
import java.util.function.Consumer;

/**
 * An application with the default quorums and timeout, behind a load balancer. Other clients wait for their answers,
 * and so fall silent just when a fault begins. This one keeps its rate.
 */
public final class SteadyClient {
    private static final String NAME = "steady";
    private static final int KEYS = 24;
    private static final long INTERVAL_NANOS = 70 * Timeline.MILLI;

    private final SimCluster cluster;
    private final Randomness random;
    private final RecordedRequests requests;
    private final long endNanos;

    private SteadyClient(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random().fork(NAME);
        this.requests = new RecordedRequests(cluster, NAME);
        this.endNanos = cluster.timeline().nowNanos() + cluster.scenario().faultSeconds() * Timeline.SECOND;
    }

    /** Starts the client if the scenario has one. It stops when the faults do. */
    public static void begin(SimCluster cluster) {
        if (cluster.scenario().has(Feature.STEADY_CLIENT)) {
            new SteadyClient(cluster).update(0);
        }
    }

    private void update(int turn) {
        Key key = Key.of(Bucket.SIBLINGS, NAME + turn % KEYS);
        atAnyNode(reader -> requests.get(reader, key, RequestOptions.DEFAULT, outcome -> {
            CausalPast past = outcome instanceof GetOutcome.Read read
                    ? cluster.history().pastOf(read.versions(), read.fastest())
                    : CausalPast.NOTHING;
            RequestOptions options = RequestOptions.DEFAULT.withPreferred(past.fastest());
            atAnyNode(writer ->
                    requests.put(writer, cluster.history().write(NAME, key, false, past, 0), options, ignored -> {}));
        }));
        if (cluster.timeline().nowNanos() < endNanos) {
            int slowdown = cluster.scenario().has(Feature.FEW_CLIENTS) ? 2 : 1;
            cluster.timeline().after(slowdown * INTERVAL_NANOS, () -> update(turn + 1));
        }
    }

    private void atAnyNode(Consumer<NodeProcess> request) {
        List<NodeProcess> ready = cluster.serving().stream()
                .filter(process -> cluster.node(process.node()).isWorking()
                        && process.view().takesRequests(process.node()))
                .toList();
        if (!ready.isEmpty() && cluster.timeline().nowNanos() < endNanos) {
            request.accept(random.pick(ready));
        }
    }
}
