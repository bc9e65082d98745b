package dev.gramme.protocol.core.hedge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import org.junit.jupiter.api.Test;

class HedgingTest {
    private static final NodeId PEER = new NodeId("peer");
    private static final long MILLI = 1_000_000;
    private static final RequestKind KIND = RequestKind.FORWARDED_PUT;

    private final Hedging hedging = new Hedging();

    private int hedges(int requests, long waitedMillis) {
        int taken = 0;
        for (int i = 0; i < requests; i++) {
            hedging.earn();
            taken += hedging.mayHedge(PEER, 0, waitedMillis * MILLI) ? 1 : 0;
        }
        return taken;
    }

    @Test
    void a_node_that_stops_answering_is_replaced_at_once() {
        assertThat(hedges(HedgeBudget.MOST_KEPT, 20)).isEqualTo(HedgeBudget.MOST_KEPT);
    }

    @Test
    void when_all_nodes_are_slow_one_request_in_ten_asks_another() {
        hedges(1_000, 20);
        assertThat(hedges(1_000, 20)).isBetween(99, 101);
    }

    @Test
    void slightly_late_reads_leave_hedges_for_a_sick_node() {
        hedges(1_000, 3);
        assertThat(hedges(20, 20)).isEqualTo(20);
    }

    @Test
    void a_node_that_was_slow_from_the_start_still_stands_out() {
        for (int i = 0; i < 300; i++) {
            hedging.usual(KIND).measured((i % 3 == 0 ? 100 : 1) * MILLI, i * MILLI);
        }
        assertThat(hedging.hedgeDelayNanos(KIND, 400)).isLessThan(50 * MILLI);
    }

    @Test
    void the_hedge_delay_grows_when_all_nodes_are_slow() {
        for (int i = 0; i < 300; i++) {
            hedging.usual(KIND).measured((i < 100 ? 1 : 40) * MILLI, i * MILLI);
        }
        assertThat(hedging.hedgeDelayNanos(KIND, 400)).isGreaterThan(150 * MILLI);
    }

    @Test
    void a_node_is_slow_after_its_second_hiccup_and_for_longer_after_a_relapse() {
        hedging.overtaken(PEER, 0);
        assertThat(hedging.isSlow(PEER, 0)).isFalse();
        hedging.overtaken(PEER, 0);
        assertThat(hedging.isSlow(PEER, 249 * MILLI)).isTrue();
        assertThat(hedging.isSlow(PEER, 250 * MILLI)).isFalse();
        hedging.overtaken(PEER, 300 * MILLI);
        assertThat(hedging.isSlow(PEER, 799 * MILLI)).isTrue();
        hedging.overtaken(PEER, 5_000 * MILLI);
        assertThat(hedging.isSlow(PEER, 5_000 * MILLI)).isFalse();
    }
}
