package dev.gramme.sim.sick;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.sick.LoadedCluster.Request;
import dev.gramme.sim.sick.LoadedCluster.Sample;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class SickNodeTest {
    private static final long SEED = Long.getLong("sick.seed", 1);
    private static final List<Request> ALL = List.of(Request.values());
    private static final int SICK_MILLIS = 4_000;

    /** Simulated fsyncs and reads have long tails of their own, which a transaction meets at each of its steps. */
    private static long boundMillis(Request request) {
        return switch (request) {
            case GET, PUT, DOCUMENT -> 50;
            case PAGE, SURVEY, STRONG_PAGE, STRONG_GET, STRONG_PUT -> 100;
            case TRANSACTION -> 200;
        };
    }

    @ParameterizedTest
    @EnumSource
    void requests_stay_fast_while_one_of_six_nodes_is_sick(Sickness sickness) {
        LoadedCluster run = new LoadedCluster(SEED, 6, sickness == Sickness.HUNG_READS, Tampering.NONE);
        List<SimNode> nodes = run.cluster.nodes();
        run.load(nodes, ALL, 2_000);
        run.pass(200);
        run.samples.clear();

        sickness.afflict(nodes.getLast(), run.cluster, SICK_MILLIS);
        run.load(sickness.sparesOwnClients() ? nodes : nodes.subList(0, 5), ALL, SICK_MILLIS + 1_000);
        run.pass(6_000);

        assertThat(run.samples)
                .filteredOn(sample -> sample.nanos() == Long.MAX_VALUE)
                .as("failed")
                .isEmpty();
        List<Sample> slow = run.samples.stream()
                .filter(sample -> sample.nanos() > boundMillis(sample.request()) * Timeline.MILLI)
                .toList();
        assertThat(slow).hasSizeLessThanOrEqualTo(run.samples.size() / 1_000);
    }

    @Test
    void a_healthy_cluster_hardly_hedges() {
        LoadedCluster run = new LoadedCluster(SEED, 6, false, Tampering.NONE);
        run.load(run.cluster.nodes(), ALL, 4_000);

        long extra = Stream.of(
                        MetricEvent.GET_HEDGED,
                        MetricEvent.PUT_HEDGED,
                        MetricEvent.PUT_DECLINED,
                        MetricEvent.PROPOSER_RESIGNED)
                .mapToLong(run::count)
                .sum();
        assertThat(extra).isLessThan(run.samples.size() / 100);
    }

    @Test
    void when_all_disks_stall_few_puts_ask_a_fallback() {
        LoadedCluster run = new LoadedCluster(SEED, 8, false, Tampering.NONE);
        List<SimNode> nodes = run.cluster.nodes();
        run.load(nodes, List.of(Request.PUT), 1_000);
        run.pass(200);
        run.samples.clear();

        nodes.forEach(node -> node.disk().stall(4 * Timeline.SECOND));
        run.load(nodes, List.of(Request.PUT), 4_000);
        run.pass(6_000);

        assertThat(run.count(MetricEvent.PUT_FORWARD_RETRIED)).isLessThan(run.samples.size() / 4);
        assertThat(run.count(MetricEvent.FALLBACK_ASKED)).isLessThan(run.samples.size());
        assertThat(run.samples).noneMatch(sample -> sample.nanos() == Long.MAX_VALUE);
    }
}
