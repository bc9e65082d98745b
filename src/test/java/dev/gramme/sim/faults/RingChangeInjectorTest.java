package dev.gramme.sim.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.sim.checks.ClusterConverges;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RingChangeInjectorTest {
    private final Randomness dice = new Randomness(1);
    private final SimCluster cluster = SimCluster.forVolumes(dice, /* nodes= */ 1, /* replicas= */ 3, Tampering.NONE);
    private final SimNode founder = cluster.nodes().getFirst();
    private boolean isHealed;
    private final RingChangeInjector ringChanges = new RingChangeInjector(cluster, () -> isHealed);

    @BeforeEach
    void letFounderLeave() {
        founder.start();
        pass(3);
        ringChanges.growTo(4, dice);
        pass(10);
        ringChanges.leave(founder.id(), /* staysUp= */ true, node -> true);
        pass(10);
        assertThat(cluster.rings().settled().memberIds()).hasSize(3).doesNotContain(founder.id());
    }

    @Test
    void the_new_cluster_of_a_wiped_founder_that_has_left_runs_until_the_faults_are_healed() {
        founder.wipeDisk();
        founder.start();
        pass(5);
        assertThat(cluster.hasFoundedAgain(founder.id())).isTrue();

        isHealed = true;

        assertThat(new ClusterConverges(cluster, ringChanges).await()).isEmpty();
        assertThat(cluster.pool().destroyed()).containsExactly(founder.id());
    }

    @Test
    void a_founder_that_has_left_with_its_disk_stays_up() {
        isHealed = true;
        pass(5);

        assertThat(founder.isUp()).isTrue();
    }

    private void pass(int seconds) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + seconds * Timeline.SECOND);
    }
}
