package dev.gramme.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.engine.Trace;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Write;
import dev.gramme.sim.network.NetworkPartition;
import dev.gramme.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FarSitesTest {
    @Test
    void a_round_trip_of_300_ms_causes_no_suspicion() {
        Scenario calm = Scenario.named("two sites");
        long seed = LongStream.iterate(1, each -> each + 1)
                .filter(each -> new SimCluster(calm, each, Tampering.NONE, new Trace(null))
                                .sites()
                                .roundTripMillis()
                        == 300)
                .findFirst()
                .orElseThrow();

        Simulation.Verdict verdict = Simulation.run(seed, calm, Tampering.NONE, null);

        assertThat(verdict.metricEvents())
                .containsKey(MetricEvent.MEMBER_UP)
                .doesNotContainKeys(MetricEvent.MEMBER_DOWN, MetricEvent.FALLBACK_ASKED, MetricEvent.HINT_DELIVERED);
    }

    @Test
    void a_site_that_restarts_during_a_cut_may_refuse_to_patch_an_expired_document_until_its_time_is_confirmed() {
        SimCluster cluster =
                new SimCluster(Scenario.named("two sites").withNodes(6, 6), 1, Tampering.NONE, new Trace(null));
        SimNode asked = cluster.nodes().getFirst();
        cluster.nodes().forEach(SimNode::start);
        // The checker judges nothing until the new replicas are complete.
        advance(cluster, 25_000);
        asked.process()
                .post(new ControlEvent.SetBucket(
                        1,
                        BucketProperties.builder(Bucket.DOCUMENTS)
                                .policy(ConflictPolicy.MERGE)
                                .build()));
        advance(cluster, 2_000);
        assertThat(patch(cluster, asked)).isInstanceOf(PutOutcome.Written.class);

        List<NodeId> site =
                cluster.sites().near(asked.id(), cluster.rings().settled().memberIds());
        cluster.network().split(new NetworkPartition(new TreeSet<>(site), false));
        site.forEach(id -> cluster.node(id).stopCleanly());
        site.forEach(id -> cluster.node(id).start());
        cluster.disturbed();
        advance(cluster, 6_000);
        assertThat(patch(cluster, asked)).isInstanceOf(PutOutcome.Failed.class);
        advance(cluster, 7_000);
        assertThat(patch(cluster, asked)).isInstanceOf(PutOutcome.Written.class);

        assertThat(cluster.siteLatency().findings()).isEmpty();
    }

    /** Patches a document that lives for a second. */
    private static PutOutcome patch(SimCluster cluster, SimNode asked) {
        Key key = Key.of(Bucket.DOCUMENTS, "brief");
        RequestOptions options = RequestOptions.DEFAULT.withQuorum(Quorum.LOCAL).withTtlSeconds(1);
        Write write = cluster.history()
                .documents()
                .change("doc1", key, DocumentChange.Kind.ADD, "", new TreeSet<>(), CausalPast.NOTHING, 1)
                .write();
        Change change = Change.patch(Bytes.utf8("{\"increment\": {\"/count\": 1}}"));
        Consumer<PutOutcome> judged = cluster.siteLatency().watchWrite(asked.process(), write, options)::accept;
        List<PutOutcome> outcomes = new ArrayList<>();
        asked.process()
                .put(
                        new PutCommand(key, CausalContext.EMPTY, 0, change.asPatch(Bytes.utf8(write.name())), options),
                        judged.andThen(outcomes::add));
        advance(cluster, 500);
        return outcomes.getFirst();
    }

    private static void advance(SimCluster cluster, long millis) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + millis * Timeline.MILLI);
    }
}
