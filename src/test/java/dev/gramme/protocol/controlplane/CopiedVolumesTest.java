package dev.gramme.protocol.controlplane;

import static dev.gramme.protocol.controlplane.ControlCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Liveness.State;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import dev.gramme.protocol.controlplane.ControlCluster.Setup;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies of volumes stay away from the original cluster, and members that have moved still find it. */
class CopiedVolumesTest {
    private final ControlCluster cluster = new ControlCluster(3, 1);

    @BeforeEach
    void production_runs() {
        cluster.startAll();
        cluster.run(3_000);
    }

    private static String elsewhere(int number) {
        return "127.0.0.1:" + (9000 + number);
    }

    private Process startElsewhere(int number) {
        return cluster.startAt(number, elsewhere(number), Setup.USUAL, cluster.at(number).savedTopology);
    }

    private void assertAllSeeEachOther() {
        cluster.run(10_000);
        assertThat(cluster.running())
                .hasSize(3)
                .allSatisfy(
                        process -> assertThat(List.of("n1", "n2", "n3")).allMatch(id -> process.sees(id) == State.UP));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void copies_with_a_list_of_their_own_never_take_the_place_of_members_that_are_down(boolean listsAll) {
        cluster.kill(2);
        cluster.kill(3);
        IntStream.rangeClosed(1, 3).forEach(number -> cluster.listed.put(node(number), elsewhere(number)));
        if (!listsAll) {
            cluster.listed.remove(node(1));
        }
        Process second = startElsewhere(2);
        Process third = startElsewhere(3);
        cluster.run(5_000);
        third.dead = true;
        third = cluster.startAt(3, elsewhere(3), Setup.USUAL, third.savedTopology);
        cluster.run(5_000);

        assertThat(third.sees("n2")).isEqualTo(State.UP);
        assertThat(third.savedTopology.bridges().values()).containsExactly(elsewhere(2));
        assertThat(List.of(second.sees("n1"), third.sees("n1"))).containsOnly(State.DOWN);
        assertThat(cluster.at(1).peers.values()).doesNotContain(elsewhere(2), elsewhere(3));
    }

    @Test
    void members_that_move_one_by_one_need_no_new_list() {
        for (int number = 3; number >= 1; number--) {
            cluster.restart(1);
            assertAllSeeEachOther();
            cluster.kill(number);
            startElsewhere(number);
            assertAllSeeEachOther();
        }
    }

    @Test
    void clones_that_have_only_seeds_agree_on_an_id_of_their_own() {
        cluster.kill(3);
        List<Process> clones = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> cluster.startAt(
                        number,
                        elsewhere(number),
                        Setup.UNLISTED,
                        cluster.at(number).savedTopology.ofClone()))
                .toList();
        clones.forEach(clone -> clone.handle(new ControlEvent.SeedsResolved(List.of(elsewhere(1)))));
        cluster.run(6_000);

        assertThat(clones.stream().map(clone -> clone.snapshot().clusterId()).distinct())
                .hasSize(1)
                .doesNotContain("", cluster.at(1).snapshot().clusterId());
        assertThat(cluster.at(1).peers.values()).doesNotContain(elsewhere(3));
    }
}
