package dev.gramme.protocol.controlplane;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.ring.Liveness.State;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two of four members can't reach the other two, for too short a time to declare any member down. Changes made
 * meanwhile reach all members afterwards, without seeds.
 */
@Tag("slow")
class ShortNetworkPartitionTest {
    private static final int SEEDS = 8;

    @Test
    void a_member_restarted_during_the_network_partition_is_up_for_all() {
        for (int seed = 0; seed < SEEDS; seed++) {
            ControlCluster cluster = cutInHalves(seed);
            cluster.kill(4);
            cluster.run(50);
            cluster.start(4);
            heal(cluster);
            for (int other = 1; other <= 4; other++) {
                String id = "n" + other;
                assertEquals(
                        List.of(), membersWhere(cluster, p -> p.sees(id) != State.UP), id + " is up, seed " + seed);
            }
        }
    }

    @Test
    void a_disk_that_filled_up_during_the_network_partition_is_full_for_all() {
        for (int seed = 0; seed < SEEDS; seed++) {
            ControlCluster cluster = cutInHalves(seed);
            cluster.at(4).handle(new ControlEvent.SelfChanged(true, false));
            heal(cluster);
            assertEquals(
                    List.of(),
                    membersWhere(
                            cluster,
                            p -> p.plane
                                    .view()
                                    .liveness()
                                    .get(ControlCluster.node(4))
                                    .writable()),
                    "n4 is full, seed " + seed);
        }
    }

    private static ControlCluster cutInHalves(int seed) {
        ControlCluster cluster = new ControlCluster(4, seed);
        cluster.startAll();
        cluster.run(12_000);
        for (int here : new int[] {1, 3}) {
            for (int there : new int[] {2, 4}) {
                cluster.cut(here, there);
                cluster.cut(there, here);
            }
        }
        return cluster;
    }

    private static void heal(ControlCluster cluster) {
        cluster.run(150);
        cluster.healLinks();
        cluster.run(10_000);
    }

    private static List<String> membersWhere(ControlCluster cluster, Predicate<Process> which) {
        return cluster.running().stream()
                .filter(which)
                .map(process -> process.id.name())
                .toList();
    }
}
