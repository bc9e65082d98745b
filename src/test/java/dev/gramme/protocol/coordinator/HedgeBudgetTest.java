package dev.gramme.protocol.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class HedgeBudgetTest {
    private final HedgeBudget budget = new HedgeBudget();

    private int hedges(int gets) {
        int taken = 0;
        for (int i = 0; i < gets; i++) {
            budget.earn();
            taken += budget.take() ? 1 : 0;
        }
        return taken;
    }

    @Test
    void a_replica_that_stops_answering_is_replaced_at_once() {
        assertEquals(HedgeBudget.MOST_KEPT, hedges(HedgeBudget.MOST_KEPT));
    }

    @Test
    void when_all_replicas_are_slow_one_get_in_ten_asks_another() {
        hedges(1_000);
        assertEquals(100, hedges(1_000), 1);
    }
}
