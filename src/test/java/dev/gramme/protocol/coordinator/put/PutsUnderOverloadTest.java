package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When all replicas are slow, hints would only add to their load. */
class PutsUnderOverloadTest {
    private static final int DISK_MILLIS = 900;
    private static final int PUTS = 100;

    private final MiniCluster cluster = new MiniCluster(3, 3);
    private int keys;

    @BeforeEach
    void overload() {
        cluster.diskMillis = DISK_MILLIS;
        hintsOfPuts(DISK_MILLIS + 100);
    }

    /** Begins many puts at once, and returns how many hints were stored in the given time. */
    private long hintsOfPuts(int millis) {
        long before = cluster.count(MetricEvent.HINT_STORED);
        for (int i = 0; i < PUTS; i++) {
            PutCommand put = cluster.command(Key.of("b", "k" + keys++), CausalContext.EMPTY, "v");
            cluster.send(cluster.ids.getFirst(), MiniCluster.with(put, RequestOptions.DEFAULT));
        }
        cluster.pass(millis);
        return cluster.count(MetricEvent.HINT_STORED) - before;
    }

    @Test
    void replicas_that_are_as_slow_as_all_others_get_no_hints() {
        assertThat(hintsOfPuts(2 * DISK_MILLIS)).isZero();
        assertThat(cluster.puts.values()).hasSize(2 * PUTS).hasOnlyElementsOfType(PutOutcome.Written.class);
    }

    @Test
    void a_replica_that_falls_behind_the_quorum_but_keeps_working_gets_no_hints() {
        cluster.diskMillis = 0;
        cluster.pass(5_000);
        for (int lagMillis : List.of(300, 700, 900)) {
            List<MiniCluster.Flight> delayed = new ArrayList<>();
            cluster.lost = flight -> flight.from().equals(cluster.ids.getLast()) && delayed.add(flight);
            assertThat(hintsOfPuts(lagMillis)).isZero();
            cluster.lost = flight -> false;
            delayed.forEach(flight -> cluster.deliver(flight.from(), flight.to(), flight.message()));
        }
    }

    @Test
    void a_silent_replica_is_replaced_after_half_of_the_timeout_at_the_latest() {
        cluster.silentlyDown(cluster.ids.getLast());
        assertThat(hintsOfPuts(RequestOptions.DEFAULT_TIMEOUT_MILLIS / 2 + 100)).isEqualTo(PUTS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_put_asks_the_nodes_that_seem_just_as_slow_because_their_links_have_lost_requests(boolean atOwner) {
        MiniCluster healed = new MiniCluster(4, 3);
        Key key = Key.of("b", "k");
        List<NodeId> owners = healed.owners(key);
        NodeId asked = atOwner ? owners.getFirst() : healed.nonOwner(key);
        healed.lost = flight -> true;
        for (int i = 0; i < 12; i++) {
            PutCommand put = healed.command(key, CausalContext.EMPTY, "lost");
            healed.send(asked, MiniCluster.with(put, MiniCluster.options(0, 0, !atOwner, 60_000)));
        }
        healed.pass(5_000);
        Set<NodeId> silent = atOwner ? Set.copyOf(owners) : new HashSet<>();
        // A forwarded put finds its first candidate silent.
        healed.lost = flight -> (silent.isEmpty() && silent.add(flight.to()))
                || (silent.contains(flight.to()) && !flight.to().equals(asked));

        PutCommand put = healed.command(key, CausalContext.EMPTY, "v");
        long request = healed.send(asked, MiniCluster.with(put, MiniCluster.options(0, 0, !atOwner, 3_000)));
        healed.pass(3_100);

        assertThat(healed.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void after_the_overload_a_silent_replica_is_replaced_as_early_as_before() {
        cluster.diskMillis = 0;
        cluster.pass(2_000);
        cluster.silentlyDown(cluster.ids.getLast());
        assertThat(hintsOfPuts(DISK_MILLIS)).isEqualTo(PUTS);
    }
}
