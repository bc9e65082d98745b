package dev.gramme.http.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.dataplane.MiniCluster;
import org.junit.jupiter.api.Test;

class QuorumAvailabilityTest {
    @Test
    void a_ring_with_fewer_members_than_n_lacks_only_owners_that_are_down() {
        MiniCluster cluster = new MiniCluster(3, 6);
        assertThat(QuorumAvailability.of(cluster.view(), 2, 2).belowN()).isZero();

        cluster.down(cluster.ids.getLast());
        assertThat(QuorumAvailability.of(cluster.view(), 2, 2).belowN()).isEqualTo(cluster.ring.partitions());
    }
}
