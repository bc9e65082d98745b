package dev.gramme.sim.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.sim.checks.ClusterConverges;
import dev.gramme.sim.clients.SingleNodeWriter;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Losses;
import dev.gramme.sim.network.NetworkPartition;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RingChangeInjectorTest {
    private final Randomness dice = new Randomness(1);
    private final SimCluster cluster = SimCluster.forVolumes(dice, /* nodes= */ 1, /* replicas= */ 3, Tampering.NONE);
    private final SimNode founder = cluster.nodes().getFirst();
    private boolean isHealed;
    private final RingChangeInjector ringChanges = new RingChangeInjector(cluster, () -> isHealed);

    @BeforeEach
    void grow() {
        founder.start();
        ringChanges.watchLoneFounder();
        pass(3);
        ringChanges.growTo(4, dice);
        pass(10);
    }

    private void letFounderLeave() {
        ringChanges.leave(founder.id(), /* staysUp= */ true, node -> true);
        pass(10);
        assertThat(cluster.rings().settled().memberIds()).hasSize(3).doesNotContain(founder.id());
    }

    @Test
    void the_new_cluster_of_a_wiped_founder_that_has_left_runs_until_the_faults_are_healed() {
        letFounderLeave();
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
        letFounderLeave();
        isHealed = true;
        pass(5);

        assertThat(founder.isUp()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"5, true", "5, false", "0, true", "0, false"})
    void a_wiped_founder_needs_another_disk_only_if_it_took_writes_before_it_was_found(
            int writes, boolean isRestarted) {
        NetworkPartition split = new NetworkPartition(new TreeSet<>(List.of(founder.id())), false);
        cluster.network().split(split);
        founder.removeSeeds();
        founder.wipeDisk();
        founder.start();
        pass(1);
        new SingleNodeWriter(cluster, founder).burst(writes);
        pass(1);
        if (isRestarted) {
            founder.crash();
            founder.start();
        }
        long healedNanos = cluster.timeline().nowNanos();

        cluster.network().reconnect(split);

        assertThat(new ClusterConverges(cluster, ringChanges).await()).isEmpty();
        assertThat(cluster.history().losses().hasHad(founder.id(), Losses.Kind.WIPED_DISK, healedNanos))
                .isEqualTo(writes > 0);
    }

    private void pass(int seconds) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + seconds * Timeline.SECOND);
    }
}
