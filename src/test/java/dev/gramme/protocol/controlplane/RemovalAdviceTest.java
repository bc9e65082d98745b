package dev.gramme.protocol.controlplane;

import static dev.gramme.protocol.controlplane.ControlCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.RemovalAdvice;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.transition.EvictionStatus;
import dev.gramme.protocol.controlplane.transition.RingStatus;
import dev.gramme.protocol.message.cluster.StagedChange.Kind;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands that a node's status names, in the state that gave them. */
class RemovalAdviceTest extends EvictionFixture {
    private static final Pattern COMMAND = Pattern.compile("`gramme cluster ([^`]*)`");

    private String adviceAt(int number) {
        RingStatus ring = cluster.at(number).snapshot().ring();
        return String.join("; ", ring.waitingFor())
                + (ring.eviction() instanceof EvictionStatus eviction ? eviction.waitingFor() : "");
    }

    /** Follows the advice of n2 up to its first commit or cancellation. */
    private void followAdvice() {
        for (Matcher command = COMMAND.matcher(adviceAt(2)); command.find(); ) {
            String words = command.group(1);
            if (words.startsWith("remove --force n")) {
                assertThat(stage(Kind.REMOVE, Integer.parseInt(words.replaceAll("\\D", ""))))
                        .isEmpty();
            } else if (words.equals("cancel")) {
                assertThat(ask(new ClusterCommand.Cancel()).refusal()).isEmpty();
                break;
            } else {
                assertThat(words).isEqualTo("commit");
                commit();
                break;
            }
        }
        run(LONG_SECONDS);
        assertThat(adviceAt(2)).isEmpty();
    }

    private void assertMembers(String... names) {
        assertThat(topology().membersAndEvicted()).map(NodeId::name).containsExactly(names);
    }

    @Test
    void in_a_network_partition_only_the_majority_mentions_a_removal_and_with_its_condition() {
        start("aabbc", PERIOD_SECONDS);
        for (int inMajority = 1; inMajority <= 3; inMajority++) {
            for (int inMinority = 4; inMinority <= 5; inMinority++) {
                cluster.cut(inMajority, inMinority);
                cluster.cut(inMinority, inMajority);
            }
        }
        run(2 * LONG_SECONDS);
        assertThat(adviceAt(1)).contains("If n4, n5 are permanently gone, and not merely cut off, run");
        assertThat(cluster.at(4).snapshot().ring().eviction()).isNull();
    }

    @Test
    void a_minority_advises_no_removal_for_a_stalled_change() {
        start("aabbc", 0);
        transfers = false;
        assertThat(stage(Kind.WEIGHT, 1)).isEmpty();
        commit();
        kill(1, 3, 4);
        assertThat(adviceAt(2)).contains("no majority").doesNotContain("remove");
    }

    @Test
    void two_members_that_are_due_can_be_removed() {
        start("aabbc", PERIOD_SECONDS);
        kill(1, 4);
        followAdvice();
        assertMembers("n2", "n3", "n5");
    }

    @Test
    void an_evicted_member_can_be_removed_although_a_second_one_has_died() {
        start("aabbc", PERIOD_SECONDS);
        kill(1);
        kill(4);
        followAdvice();
        assertMembers("n2", "n3", "n5");
    }

    @Test
    void a_member_that_blocks_the_return_of_an_evicted_one_can_be_removed() {
        start("aabbc", PERIOD_SECONDS);
        kill(1);
        kill(4);
        cluster.restart(1);
        run(LONG_SECONDS);
        assertThat(adviceAt(2)).doesNotContain("--force n1");
        followAdvice();
        assertMembers("n1", "n2", "n3", "n5");
    }

    @Test
    void members_that_block_a_change_can_be_removed() {
        start("aabbc", 0);
        cluster.kill(1);
        kill(4);
        assertThat(stage(Kind.WEIGHT, 3)).isEmpty();
        commit();
        followAdvice();
        assertMembers("n2", "n3", "n5");
    }

    @Test
    void the_join_of_a_node_that_has_died_can_be_cancelled() {
        start("aabb", 0);
        cluster.startToJoin(5, AccessKeyTable.OPEN);
        run(3);
        transfers = false;
        assertThat(stage(Kind.JOIN, 5)).isEmpty();
        commit();
        transfers = true;
        kill(5);
        assertThat(topology().members()).contains(node(5));
        followAdvice();
        assertMembers("n1", "n2", "n3", "n4");
    }

    /** Commits the growth of n1 to three nodes, which then wait for their partitions. */
    private void beginToGrow() {
        beginToGrowTo(3);
    }

    private void beginToGrowTo(int nodes) {
        cluster = new ControlCluster(1, 1);
        cluster.start(1);
        for (int number = 2; number <= nodes; number++) {
            cluster.startToJoin(number, AccessKeyTable.OPEN);
        }
        run(3);
        transfers = false;
        commitAt(1);
    }

    @Test
    void a_single_node_that_dies_after_its_growth_is_locked_can_be_removed() {
        beginToGrow();
        JoinAndLeaveTest.receivesAll(cluster.at(2));
        JoinAndLeaveTest.receivesAll(cluster.at(3));
        for (int steps = 0; steps < 1_000 && topology().phase() != Phase.LOCKED; steps++) {
            cluster.run(10);
        }
        kill(1);

        assertThat(ask(new ClusterCommand.Plan()).refusal()).contains("remove --force n1");
        followAdvice();
        assertThat(topology().target()).isNull();
        assertMembers("n1", "n2", "n3");
    }

    @Test
    void a_single_node_that_dies_while_it_is_copied_can_be_removed_but_its_growth_not_cancelled() {
        beginToGrow();
        kill(1);
        assertThat(ask(new ClusterCommand.Cancel()).refusal()).contains("ask n1", "remove --force n1");

        transfers = true;
        followAdvice();
        assertMembers("n2", "n3");
    }

    @Test
    void a_single_node_that_dies_while_it_grows_to_two_can_be_removed() {
        beginToGrowTo(2);
        kill(1);

        transfers = true;
        followAdvice();
        assertMembers("n2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void either_of_two_members_advises_removing_the_other_from_a_change(int dead) {
        beginToGrowTo(2);
        transfers = true;
        run(LONG_SECONDS);
        int survivor = 3 - dead;
        transfers = false;
        cluster.kill(dead);
        assertThat(askAt(survivor, ClusterCommand.Stage.replicas(2)).refusal()).isEmpty();
        commitAt(survivor);
        run(LONG_SECONDS);

        assertThat(adviceAt(survivor)).contains(RemovalAdvice.sentence(List.of("n" + dead)));
    }

    @Test
    void a_single_node_whose_only_peer_dies_is_told_how_to_go_on() {
        beginToGrowTo(2);
        kill(2);

        assertThat(adviceAt(1)).contains("`gramme cluster ");
    }

    @Test
    void a_single_node_that_has_lost_its_disk_keeps_its_growth_which_has_the_last_copies() {
        beginToGrow();
        cluster.kill(1);
        cluster.start(1);
        run(5);

        assertThat(askAt(1, new ClusterCommand.Cancel()).refusal()).contains("can't be cancelled");
        assertThat(ask(new ClusterCommand.Cancel()).refusal()).contains("ask n1");
        assertThat(stage(Kind.WEIGHT, 1)).isEmpty();
        String plan =
                Objects.requireNonNull(ask(new ClusterCommand.Plan()).plan()).id();
        assertThat(ask(new ClusterCommand.Commit(plan)).refusal()).contains("ask n1");
    }

    @Test
    void a_reader_who_knows_more_can_delete_the_advice() {
        String text = "a.b is down: start it. " + RemovalAdvice.sentence(List.of("a.b", "n5")) + ". Read on.";
        assertThat(RemovalAdvice.keptOnlyIf(List.of("a.b", "n5")::equals, text)).isEqualTo(text);
        assertThat(RemovalAdvice.keptOnlyIf(members -> false, text)).isEqualTo("a.b is down: start it. Read on.");
    }
}
