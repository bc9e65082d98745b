package dev.gramme.sim.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.engine.Trace;
import dev.gramme.sim.scenario.Scenario;
import org.junit.jupiter.api.Test;

class SimSitesTest {
    private static final RequestOptions LOCAL = RequestOptions.DEFAULT.withQuorum(Quorum.LOCAL);

    @Test
    void a_local_quorum_is_one_owner_only_in_a_site_that_is_left_with_one_member() {
        SimCluster cluster =
                new SimCluster(Scenario.named("two sites").withNodes(6, 6), 1, Tampering.NONE, new Trace(null));
        cluster.nodes().forEach(SimNode::start);
        cluster.timeline().runUntil(Timeline.SECOND);
        // Nodes with odd numbers share a site.
        NodeId survivor = new NodeId("n1");

        cluster.pool().destroy(cluster.node(new NodeId("n3")));
        assertThat(cluster.sites().quorumOf(survivor, LOCAL, 0)).isEqualTo(2);

        cluster.pool().destroy(cluster.node(new NodeId("n5")));
        assertThat(cluster.sites().quorumOf(survivor, LOCAL, 0)).isEqualTo(1);
        assertThat(cluster.sites().quorumOf(survivor, RequestOptions.DEFAULT, 0))
                .isEqualTo(2);
        assertThat(cluster.sites().quorumOf(new NodeId("n2"), LOCAL, 0)).isEqualTo(2);
    }
}
