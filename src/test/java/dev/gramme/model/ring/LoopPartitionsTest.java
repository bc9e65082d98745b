package dev.gramme.model.ring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoopPartitionsTest {
    @Test
    void partitions_are_dealt_out_in_turn() {
        assertThat(new LoopPartitions(1, 3).among(8)).containsExactly(1, 4, 7);
        assertThat(new LoopPartitions(2, 3).among(8)).containsExactly(2, 5);
    }

    @Test
    void a_node_with_more_loops_than_partitions_has_loops_without_any() {
        assertThat(new LoopPartitions(8, 32).among(8)).isEmpty();
        assertThat(new LoopPartitions(31, 32).among(8)).isEmpty();
    }

    @Test
    void the_first_partition_follows_the_last() {
        assertThat(new LoopPartitions(2, 3).afterWrapping(2, 8)).isEqualTo(5);
        assertThat(new LoopPartitions(2, 3).afterWrapping(5, 8)).isEqualTo(2);
    }

    @Test
    void a_limit_is_shared_evenly_and_no_loop_gets_nothing() {
        assertThat(new LoopPartitions(0, 3).shareOf(7)).isEqualTo(3);
        assertThat(new LoopPartitions(1, 3).shareOf(7)).isEqualTo(2);
        assertThat(new LoopPartitions(2, 3).shareOf(1)).isEqualTo(1);
    }
}
