package dev.gramme.model.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ByteBudgetTest {
    private final ByteBudget budget = new ByteBudget(100, 10);
    private final ByteBudget.Share first = budget.newShare();
    private final ByteBudget.Share second = budget.newShare();

    @ParameterizedTest
    @CsvSource({"64,8", "256,8", "384,12", "1024,32", "1000000,32"})
    void a_budget_grows_with_the_heap_within_bounds(long heapMegabytes, long megabytes) {
        assertThat(ByteBudget.scaled(8 << 20, heapMegabytes << 20)).isEqualTo(megabytes << 20);
    }

    @Test
    void a_share_grows_only_into_the_room_that_others_leave() {
        first.resize(60);
        assertThat(second.tryResize(41)).isFalse();
        assertThat(budget.isFull()).isFalse();
        assertThat(second.tryResize(40)).isTrue();
        assertThat(budget.isFull()).isTrue();
    }

    @Test
    void an_overdrawn_budget_grants_only_small_and_shrinking_shares() {
        first.resize(200);
        assertThat(second.tryResize(11)).isFalse();
        assertThat(second.tryResize(10)).isTrue();
        assertThat(first.tryResize(150)).isTrue();
        assertThat(first.crowdsOut(1)).isTrue();
        assertThat(second.crowdsOut(1)).isFalse();
    }

    @Test
    void waiting_tasks_run_in_order_until_the_budget_is_full_again() {
        List<Integer> admitted = new ArrayList<>();
        first.resize(100);
        for (int task : List.of(1, 2, 3)) {
            budget.whenNotFull(() -> {
                budget.newShare().resize(50);
                admitted.add(task);
            });
        }
        assertThat(admitted).isEmpty();
        first.release();
        assertThat(admitted).containsExactly(1, 2);
    }
}
