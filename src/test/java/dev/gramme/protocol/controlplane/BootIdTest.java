package dev.gramme.protocol.controlplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.gramme.protocol.controlplane.ControlCluster.Process;
import org.junit.jupiter.api.Test;

/** The boot id of a member that a forwarded put names. */
class BootIdTest {
    private final ControlCluster cluster = new ControlCluster(5, 11);

    @Test
    void all_members_know_the_new_boot_id_of_a_restarted_member() {
        cluster.startAll();
        cluster.run(1_000);
        long before = bootIdOfThird();
        cluster.kill(3);
        cluster.run(500);
        cluster.start(3);
        cluster.run(1_000);
        assertNotEquals(before, bootIdOfThird());
    }

    private long bootIdOfThird() {
        long bootId = cluster.at(3).bootId;
        for (Process process : cluster.running()) {
            assertEquals(bootId, process.plane.view().bootId(ControlCluster.node(3)), process.id.name());
        }
        return bootId;
    }
}
