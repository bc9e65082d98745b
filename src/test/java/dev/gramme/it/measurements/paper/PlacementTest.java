package dev.gramme.it.measurements.paper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PlacementTest {
    private static final int NODES = 10;

    @Test
    void each_way_to_partition_gives_a_key_three_different_owners_and_uses_all_nodes() {
        for (Placement placement : List.of(
                Placement.byTokens(NODES, 20, new Random(1)),
                Placement.ofEqualPartitions(NODES, 20, 256, new Random(1)),
                Placement.ofRing(NODES, 256))) {
            boolean[] isUsed = new boolean[NODES];
            for (int i = 0; i < 1_000; i++) {
                int[] owners = placement.owners(Key.of("carts", "customer" + i));
                assertThat(owners).hasSize(Placement.REPLICAS).doesNotHaveDuplicates();
                Arrays.stream(owners).forEach(owner -> isUsed[owner] = true);
            }
            assertThat(isUsed).doesNotContain(false);
        }
    }
}
