package dev.gramme.sim.restore;

import static dev.gramme.sim.restore.Installation.process;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.sim.clients.Operator;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.mutants.IdentityMutants;
import dev.gramme.sim.restore.Installation.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes start on volumes of other installations, on snapshots, and on empty mount points. */
@Tag("slow")
@ParameterizedClass
@MethodSource("seeds")
class VolumeSimulationTest {

    private final long seed;
    private Tampering tampering = Tampering.NONE;

    VolumeSimulationTest(long seed) {
        this.seed = seed;
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("volumes.seeds", 2));
    }

    private Installation install(int nodes) {
        return new Installation(seed, nodes, Math.min(3, nodes), tampering);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "2, true", "3, true", "3, false"})
    void a_leftover_volume_is_refused_and_its_node_joins_with_an_empty_one(int nodes, boolean hasId) {
        Installation shop = install(nodes);
        Volume leftover = grownVolume(shop);
        shop.startEmpty(shop.founders);

        assertRefused(shop, hasId ? leftover : leftover.withoutId());

        shop.startEmpty(List.of(leftover.node()));
        shop.changeRing(List.of());
        shop.assertIsWhole("orders");
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "3, 0", "3, 2"})
    void a_restored_cluster_refuses_a_volume_from_after_its_snapshots(int nodes, int changesSince) {
        Installation shop = install(nodes);
        List<Volume> snapshots = shop.snapshots();
        Volume later = grownVolume(shop);
        shop.startOn(snapshots);
        for (int i = 0; i < changesSince; i++) {
            shop.changeRing(List.of(Operator.weight(shop.founders.getFirst().id(), 110 + i)));
        }

        assertRefused(shop, later);
    }

    @Test
    void a_member_on_another_installations_volume_without_an_id_is_refused() {
        Installation shop = install(3);
        shop.write("trial");
        Volume leftover = shop.snapshots().getLast().withoutId();
        shop.stopAll();
        shop.startEmpty(shop.founders);

        assertRefused(shop, leftover);
    }

    /** Adds a node, writes and purges, and stops the cluster. Returns the new node's volume. */
    private static Volume grownVolume(Installation shop) {
        SimNode added = shop.grow();
        shop.write("trial");
        shop.purge();
        shop.stopAll();
        return Volume.of(added);
    }

    private static void assertRefused(Installation shop, Volume volume) {
        SimNode first = shop.founders.getFirst();
        shop.write("orders");
        shop.restart(shop.founders);
        shop.startOn(List.of(volume));

        shop.assertLacks(first, "trial");
        shop.assertLacks(volume.node(), "orders");
        shop.assertServes(first, "orders");
        assertThat(process(first).status().rejectedPeers().reasons())
                .containsOnlyKeys(volume.node().id());
        assertThat(process(first).status().rejectedPeers().isShutOut()).isFalse();
        assertThat(process(volume.node()).status().rejectedPeers().isShutOut()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void snapshots_from_both_sides_of_a_ring_change_and_a_purge_serve_together(int earlier) {
        Installation shop = install(4);
        shop.write("orders");
        List<Volume> volumes = new ArrayList<>(shop.snapshots().subList(0, earlier));
        shop.grow();
        shop.purge();
        volumes.addAll(shop.snapshots().subList(earlier, 5));
        shop.stopAll();
        shop.startOn(volumes);

        shop.assertIsWhole("orders");
    }

    @Test
    void two_owners_keep_their_writes_when_the_third_returns_from_after_a_purge() {
        Installation shop = install(3);
        List<Volume> earlier = shop.snapshots().subList(0, 2);
        shop.purge();
        Volume later = shop.snapshots().getLast();
        shop.stopAll();
        shop.startOn(earlier);
        shop.write("orders");
        shop.restart(shop.founders.subList(0, 2));
        shop.startOn(List.of(later));

        shop.assertIsWhole("orders");
        assertThat(shop.cluster.metricEvents()).containsKey(MetricEvent.PURGE_OVERRULED);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void nodes_that_ran_on_empty_mount_points_get_their_volumes_back_one_by_one(int unmounted) {
        Installation shop = install(3);
        shop.write("orders");
        shop.stopAll();
        List<Volume> real = shop.snapshots();
        shop.startEmpty(shop.founders.subList(0, unmounted));
        shop.startOn(real.subList(unmounted, 3));
        shop.write("meanwhile");
        shop.purge();
        real.subList(0, unmounted).forEach(volume -> shop.startOn(List.of(volume)));

        shop.assertIsWhole("orders");
        if (unmounted < 3) {
            shop.assertIsWhole("meanwhile");
        }
    }

    @Test
    void an_upgraded_cluster_gets_an_id_and_admits_its_own_volume_from_before() {
        Installation shop = install(3);
        shop.write("orders");
        shop.stopAll();
        List<Volume> old = shop.snapshots().stream().map(Volume::withoutId).toList();
        shop.startOn(old);
        shop.startOn(old.subList(0, 1));

        shop.assertIsWhole("orders");
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "6, 3", "7, 3"})
    void members_that_were_removed_by_force_adopt_the_ring_even_if_they_are_half_or_more(int nodes, int left) {
        Installation shop = new Installation(seed, nodes, left, tampering);
        List<SimNode> removed = shop.founders.subList(left, nodes);
        removed.forEach(SimNode::crash);
        shop.pass(8_000);
        shop.changeRing(removed.stream()
                .map(node -> Operator.stage(StagedChange.Kind.REMOVE, node.id()))
                .toList());
        shop.restart(removed);

        assertThat(removed).allMatch(node -> process(node).topology().settled().version() == 2);
    }

    @Test
    void a_lone_founder_that_has_lost_its_disk_and_taken_writes_keeps_them_apart_from_its_cluster() {
        Installation shop = install(1);
        SimNode founder = shop.founders.getFirst();
        SimNode second = shop.grow();
        second.pause();
        shop.startEmpty(List.of(founder));
        shop.write("alone");
        second.resume();
        shop.pass(10_000);

        shop.assertServes(founder, "alone");
        shop.assertLacks(second, "alone");
        assertThat(process(founder).status().rejectedPeers().isShutOut()).isTrue();
        assertThat(process(second).status().rejectedPeers().isShutOut()).isFalse();
    }

    @Test
    void each_rule_is_needed() {
        tampering = new IdentityMutants.AdoptsRingsWithoutWitnesses();
        assertThatThrownBy(() -> a_restored_cluster_refuses_a_volume_from_after_its_snapshots(3, 0))
                .hasMessageContaining("foreign data");
        tampering = new IdentityMutants.IgnoresClusterIds();
        assertThatThrownBy(this::a_member_on_another_installations_volume_without_an_id_is_refused)
                .hasMessageContaining("foreign data");
        tampering = new IdentityMutants.BelievesEveryPurge();
        assertThatThrownBy(this::two_owners_keep_their_writes_when_the_third_returns_from_after_a_purge)
                .hasMessageContaining("lost or unavailable");
    }
}
