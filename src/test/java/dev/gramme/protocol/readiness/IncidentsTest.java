package dev.gramme.protocol.readiness;

import static dev.gramme.protocol.controlplane.ControlCluster.address;
import static dev.gramme.protocol.controlplane.ControlCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.controlplane.ControlCluster.Setup;
import dev.gramme.protocol.controlplane.ControlEvent;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks which nodes are ready during an incident. */
class IncidentsTest {
    /** Longer than every wait that has a limit. */
    private static final int LONG = 35;

    static Stream<Setup> wrongSettings() {
        return Stream.of(
                new Setup("other", 32, 3, 100, true),
                new Setup("test", 16, 3, 100, true),
                new Setup("test", 32, 2, 100, true));
    }

    private static ProbedCluster twoFounders() {
        ProbedCluster cluster = new ProbedCluster(3);
        cluster.planes.start(1);
        cluster.planes.start(2);
        assertThat(cluster.readyAfter(3)).isEmpty();
        return cluster;
    }

    @Test
    void a_new_cluster_is_ready_without_a_long_wait_and_restarts_node_by_node() {
        ProbedCluster cluster = ProbedCluster.inService(3);
        for (int number = 1; number <= 3; number++) {
            assertThat(cluster.readyAfter(1)).containsExactly(1, 2, 3);
            cluster.planes.at(number).handle(new ControlEvent.SelfChanged(false, true));
            cluster.readyAfter(1);
            cluster.planes.kill(number);
            assertThat(cluster.readyAfter(2)).hasSize(2);
            cluster.planes.restart(number);
            assertThat(cluster.readyAfter(2)).hasSize(3);
        }
    }

    @Test
    void a_stopped_cluster_starts_one_node_at_a_time() {
        ProbedCluster cluster = ProbedCluster.inService(3);
        List.of(1, 2, 3).forEach(cluster.planes::kill);
        cluster.planes.restart(1);
        assertThat(cluster.readyAfter(LONG)).containsExactly(1);
        cluster.planes.restart(2);
        assertThat(cluster.readyAfter(3)).containsExactly(1, 2);
    }

    @Test
    void a_founder_without_the_list_of_members_is_never_ready_until_it_has_joined_the_others() {
        ProbedCluster cluster = twoFounders();
        cluster.planes.startAlone(3);
        assertThat(cluster.readyAfter(LONG)).containsExactly(1, 2);
        assertThat(cluster.history).noneMatch(ready -> ready.contains(3));

        cluster.planes.kill(3);
        cluster.rebuilt.remove(node(3));
        cluster.planes.start(3, Setup.UNLISTED);
        int repaired = cluster.history.size();
        assertThat(cluster.readyAfter(5)).containsExactly(1, 2, 3);
        assertThat(cluster.history.subList(repaired, repaired + 5)).allMatch(ready -> ready.contains(1));
    }

    @Test
    void such_a_founder_is_never_ready_either_if_it_has_created_a_key_of_its_own() {
        ProbedCluster cluster = twoFounders();
        cluster.giveOtherKey(3);
        cluster.planes.startAlone(3);
        assertThat(cluster.readyAfter(LONG)).containsExactly(1, 2);
        assertThat(cluster.history).noneMatch(ready -> ready.contains(3));
    }

    @Test
    void a_node_that_was_ready_alone_gives_way_when_the_real_members_reach_it() {
        ProbedCluster cluster = twoFounders();
        cluster.partition(3);
        cluster.planes.startAlone(3);
        assertThat(cluster.readyAfter(LONG)).containsExactly(1, 2, 3);
        cluster.heal();
        assertThat(cluster.readyAfter(5)).containsExactly(1, 2);
    }

    @Test
    void two_founders_with_another_list_of_members_serve_without_the_third() {
        ProbedCluster cluster = new ProbedCluster(5);
        cluster.partition(4, 5);
        List.of(1, 2, 3).forEach(cluster.planes::start);
        List.of(4, 5).forEach(number -> cluster.planes.start(number, new Setup("test", 32, 3, 200, true)));
        cluster.readyAfter(2);
        cluster.heal();
        assertThat(cluster.readyAfter(LONG)).containsExactly(1, 2, 3);
    }

    @ParameterizedTest
    @MethodSource("wrongSettings")
    void the_founders_that_agree_become_ready(Setup wrong) {
        ProbedCluster one = new ProbedCluster(3);
        List.of(1, 2).forEach(one.planes::start);
        one.planes.start(3, wrong);
        assertThat(one.readyAfter(LONG)).contains(1, 2);

        ProbedCluster two = new ProbedCluster(3);
        List.of(2, 3).forEach(number -> two.planes.start(number, wrong));
        two.planes.start(1);
        assertThat(two.readyAfter(LONG)).contains(2, 3);
        for (ProbedCluster cluster : List.of(one, two)) {
            // A node with another N may be too late to disagree, and takes the N of the ring.
            int odd = cluster == one ? 3 : 1;
            assertThat(cluster.history.getLast().contains(odd)).isEqualTo(cluster.rebuilt.contains(node(odd)));
        }
    }

    @Test
    void founders_do_not_wait_for_ever_for_one_that_never_starts_or_finds_no_seed() {
        ProbedCluster cluster = twoFounders();
        cluster.partition(3);
        cluster.planes.start(3, Setup.UNLISTED);
        assertThat(cluster.readyAfter(20)).isEmpty();
        assertThat(cluster.readyAfter(10)).containsExactly(1, 2);
    }

    @Test
    void a_rolling_restart_stops_at_a_node_with_a_wrong_key_or_certificate() {
        for (int size : List.of(2, 3, 5)) {
            ProbedCluster cluster = ProbedCluster.inService(size);
            cluster.giveOtherKey(1);
            cluster.planes.restart(1);
            cluster.history.clear();
            cluster.readyAfter(LONG);
            assertThat(cluster.history).allMatch(ready -> ready.size() == size - 1 && !ready.contains(1));
        }
    }

    @Test
    void of_two_sides_with_different_keys_the_smaller_gives_way() {
        assertThat(readyWithOtherKeyOnTwoOf(3)).containsExactly(1, 2);
        assertThat(readyWithOtherKeyOnTwoOf(4)).containsExactly(1, 2, 3, 4);
        assertThat(readyWithOtherKeyOnTwoOf(5)).containsExactly(3, 4, 5);
    }

    private static List<Integer> readyWithOtherKeyOnTwoOf(int size) {
        ProbedCluster cluster = ProbedCluster.inService(size);
        cluster.giveOtherKey(1, 2);
        List.of(1, 2).forEach(cluster.planes::restart);
        return cluster.readyAfter(LONG);
    }

    @Test
    void two_nodes_in_service_stay_ready_if_the_certificates_of_all_others_expire() {
        ProbedCluster cluster = ProbedCluster.inService(5);
        List.of(3, 4, 5).forEach(cluster::giveOtherKey);
        assertThat(cluster.readyAfter(LONG)).containsExactly(1, 2);
    }

    @Test
    void a_node_in_service_stays_ready_with_one_peer_dead_and_one_misconfigured() {
        ProbedCluster cluster = ProbedCluster.inService(3);
        cluster.planes.kill(2);
        cluster.giveOtherKey(3);
        cluster.planes.restart(3);
        assertThat(cluster.readyAfter(LONG)).containsExactly(1);
    }

    @Test
    void nodes_on_foreign_volumes_give_way_even_if_they_are_half_of_the_ring() {
        assertThat(readyWithForeignVolumes(3, 1)).containsExactly(2, 3);
        assertThat(readyWithForeignVolumes(4, 1, 2)).containsExactly(3, 4);
    }

    private static List<Integer> readyWithForeignVolumes(int size, int... foreign) {
        ProbedCluster earlier = new ProbedCluster(size);
        // The first boot ids are spent, so that this installation draws another cluster id.
        earlier.planes.start(1);
        earlier.planes.kill(1);
        earlier.planes.startAll();
        earlier.readyAfter(5);
        ProbedCluster cluster = ProbedCluster.inService(size);
        for (int number : foreign) {
            cluster.planes.kill(number);
            cluster.planes.startAt(number, address(number), Setup.USUAL, earlier.planes.at(number).savedTopology);
        }
        return cluster.readyAfter(LONG);
    }

    @Test
    void a_node_behind_a_firewall_gives_way_whichever_direction_is_blocked() {
        ProbedCluster cluster = ProbedCluster.inService(3);
        cluster.blockInbound(3);
        assertThat(cluster.readyAfter(15)).containsExactly(1, 2);
        cluster.heal();
        assertThat(cluster.readyAfter(3)).containsExactly(1, 2, 3);
        cluster.blockOutbound(3);
        assertThat(cluster.readyAfter(15)).containsExactly(1, 2);
        assertThat(cluster.history.subList(5, cluster.history.size())).allMatch(ready -> ready.contains(1));
    }

    @Test
    void a_firewall_is_noticed_although_the_peers_were_last_heard_to_stop() {
        ProbedCluster cluster = ProbedCluster.inService(3);
        List.of(1, 2).forEach(number -> cluster.planes.at(number).handle(new ControlEvent.SelfChanged(false, true)));
        assertThat(cluster.readyAfter(20)).as("while they drain").contains(3);
        List.of(1, 2).forEach(cluster.planes::kill);
        cluster.blockInbound(3);
        cluster.readyAfter(1);
        List.of(1, 2).forEach(cluster.planes::restart);
        assertThat(cluster.readyAfter(15)).containsExactly(1, 2);
    }

    @Test
    void one_blocked_link_makes_nobody_unready() {
        ProbedCluster cluster = ProbedCluster.inService(3);
        cluster.block(1, 3);
        assertThat(cluster.readyAfter(20)).containsExactly(1, 2, 3);
    }

    @Test
    void dead_frozen_and_unreachable_peers_make_nobody_unready() {
        ProbedCluster cluster = ProbedCluster.inService(5);
        cluster.history.clear();
        cluster.partition(1);
        cluster.readyAfter(20);
        cluster.heal();
        cluster.readyAfter(3);
        assertThat(cluster.history).allMatch(ready -> ready.size() == 5);
        List.of(2, 3).forEach(cluster.planes::kill);
        List.of(4, 5).forEach(number -> cluster.planes.at(number).paused = true);
        cluster.readyAfter(20);
        assertThat(cluster.history).allMatch(ready -> ready.contains(1));
    }

    @Test
    void full_or_read_only_disks_make_nobody_unready() {
        ProbedCluster cluster = ProbedCluster.inService(3);
        for (int number = 1; number <= 3; number++) {
            cluster.planes.at(number).handle(new ControlEvent.SelfChanged(true, false));
            assertThat(cluster.readyAfter(12)).containsExactly(1, 2, 3);
        }
    }

    @Test
    void a_node_whose_clock_is_not_confirmed_still_serves_sloppy_quorums() {
        ProbedCluster cluster = ProbedCluster.inService(3);
        cluster.withUnconfirmedClock.add(node(3));
        cluster.planes.restart(3);
        assertThat(cluster.readyAfter(20)).containsExactly(1, 2);
        assertThat(cluster.readyAfter(15)).containsExactly(1, 2, 3);
    }

    @Test
    void nodes_that_have_lost_their_volumes_wait_for_their_data_even_if_its_last_holder_dies() {
        ProbedCluster cluster = ProbedCluster.inService(4);
        List.of(1, 2, 4).forEach(cluster.planes::kill);
        cluster.rebuilt.removeAll(List.of(node(1), node(2)));
        List.of(1, 2).forEach(cluster.planes::start);
        assertThat(cluster.readyAfter(LONG)).containsExactly(3);
        cluster.planes.kill(3);
        assertThat(cluster.readyAfter(LONG)).isEmpty();
        List.of(3, 4).forEach(cluster.planes::restart);
        assertThat(cluster.readyAfter(5)).containsExactly(1, 2, 3, 4);
    }

    @Test
    void a_restored_cluster_becomes_ready_without_a_member_that_it_refuses() {
        ProbedCluster cluster = ProbedCluster.inService(3);
        cluster.rebuilt.clear();
        cluster.giveOtherKey(3);
        List.of(1, 2, 3).forEach(cluster.planes::restart);
        assertThat(cluster.readyAfter(LONG)).containsExactly(1, 2);
    }
}
