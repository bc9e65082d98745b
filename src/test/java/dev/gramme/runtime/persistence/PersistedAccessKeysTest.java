package dev.gramme.runtime.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.dataplane.MiniCluster;
import org.junit.jupiter.api.Test;

class PersistedAccessKeysTest {
    private final Ring ring = new MiniCluster(5, 3).ring;
    private final NodeId self = ring.owners(0).getFirst();

    @Test
    void a_member_trusts_its_keys_once_its_own_partitions_are_complete() {
        assertThat(PersistedAccessKeys.mayLack(self, ring, p -> p == 0)).isTrue();
        assertThat(PersistedAccessKeys.mayLack(self, ring, p -> !ring.owns(self, p)))
                .isFalse();
    }

    @Test
    void a_new_node_without_partitions_does_not() {
        assertThat(PersistedAccessKeys.mayLack(new NodeId("new"), ring, p -> true))
                .isTrue();
    }
}
