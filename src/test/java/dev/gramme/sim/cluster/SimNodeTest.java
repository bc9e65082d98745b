package dev.gramme.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.Dot;
import dev.gramme.sim.checks.RollbacksAreNoticed.Witnesses;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Trace;
import dev.gramme.sim.scenario.Scenario;
import org.junit.jupiter.api.Test;

/** A simulated disk must hold the same actors as a real one, or the simulator itself reuses dots. */
class SimNodeTest {
    private final SimCluster cluster = new SimCluster(Scenario.named("nodes join"), 1, Tampering.NONE, new Trace(null));
    private final SimNode node = cluster.pool().add(new Randomness(1));

    @Test
    void a_snapshot_of_a_wiped_disk_has_no_actors() {
        node.start();
        node.stopCleanly();
        node.wipeDisk();
        node.snapshotDisk();

        assertRollbackReusesNoDot();
    }

    @Test
    void a_node_that_was_stopped_before_it_had_a_ring_starts_with_a_provisional_actor() {
        node.start();
        node.stopCleanly();
        assertThat(node.topologyFile().content()).isNull();
        node.snapshotDisk();

        assertRollbackReusesNoDot();
        assertThat(node.dots().isProvisional()).isTrue();
    }

    @Test
    void a_disk_image_replaces_the_counters_of_an_earlier_snapshot() {
        node.start();
        node.stopCleanly();
        node.snapshotDisk();
        node.start();
        node.dots().mint();
        node.stopAndCopyDisk();
        Dot next = node.dots().copy().mint();

        node.rollBackDisk(Witnesses.UNCERTAIN);

        assertThat(node.dots().mint()).isEqualTo(next);
    }

    private void assertRollbackReusesNoDot() {
        node.start();
        Dot first = node.dots().mint();
        node.rollBackDisk(Witnesses.UNCERTAIN);
        node.start();
        assertThat(node.dots().mint()).isNotEqualTo(first);
    }
}
