package dev.gramme.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.FaultInjector;
import dev.gramme.sim.network.NetworkConditions;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterConvergesTest {
    private final SimCluster cluster = SimCluster.ofThree(new Randomness(1), Tampering.NONE);

    @Test
    void a_cluster_has_not_converged_while_a_late_duplicate_is_in_flight() {
        cluster.nodes().forEach(SimNode::start);
        pass(6);
        double lateCopyShare = 1;
        cluster.network().conditions(new NetworkConditions(0, 0, 0, 0, false, 1, lateCopyShare, false));
        pass(1);
        cluster.network().conditions(NetworkConditions.GOOD);

        List<String> findings = new ClusterConverges(cluster, new FaultInjector(cluster).ringChanges()).await();

        assertThat(findings).isEmpty();
        assertThat(cluster.network().lastLateCopyNanos())
                .isPositive()
                .isLessThan(cluster.timeline().nowNanos());
    }

    private void pass(int seconds) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + seconds * Timeline.SECOND);
    }
}
