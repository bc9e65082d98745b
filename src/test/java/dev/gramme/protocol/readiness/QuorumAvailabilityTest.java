package dev.gramme.protocol.readiness;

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

    /** A restarted node that has heard of one other node has a sloppy quorum, but may have no copy of a key. */
    @Test
    void two_of_five_nodes_make_every_sloppy_quorum_but_do_not_own_every_partition() {
        MiniCluster cluster = new MiniCluster(5, 3);
        cluster.ring.owners().getFirst().forEach(cluster::down);

        QuorumAvailability quorums = QuorumAvailability.of(cluster.view(), 2, 2);

        assertThat(quorums.unreadable()).isZero();
        assertThat(quorums.ownerless()).isPositive();
    }
}
