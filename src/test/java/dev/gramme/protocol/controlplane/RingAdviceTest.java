package dev.gramme.protocol.controlplane;

import static dev.gramme.protocol.controlplane.ControlCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.access.StoredAccessKeys;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.transition.EvictionStatus;
import dev.gramme.protocol.message.cluster.StagedChange.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands that refusals, warnings and the status name, in the state that gave them. */
class RingAdviceTest extends EvictionFixture {
    private static final Pattern COMMAND = Pattern.compile("`gramme cluster ([^`]+)`");

    private static List<String> commandsIn(String advice) {
        return COMMAND.matcher(advice)
                .results()
                .map(found -> found.group(1))
                .filter(line -> !line.equals("commit"))
                .toList();
    }

    private void follow(String advice) {
        assertThat(commandsIn(advice)).as(advice).isNotEmpty();
        commandsIn(advice).forEach(this::runCommand);
        commitAndSettle();
    }

    private void runCommand(String line) {
        String[] words = line.replace(" --force", "").replace("NEW_NODE", "n9").split(" ");
        ClusterCommand command = words[0].equals("replicas")
                ? ClusterCommand.Stage.replicas(Integer.parseInt(words[1]))
                : new ClusterCommand.Stage(
                        Kind.valueOf(words[0].toUpperCase(Locale.ROOT)),
                        new NodeId(words[1]),
                        0,
                        words.length > 2 ? new NodeId(words[2]) : null);
        assertThat(ask(command).refusal()).as(line).isEmpty();
    }

    private void commitAndSettle() {
        long version = topology().settled().version();
        commit();
        assertThat(topology().settled().version()).isGreaterThan(version);
    }

    private void startNewNode() {
        cluster.startToJoin(9, StoredAccessKeys.NONE.table());
        run(3);
    }

    private void evictFourthAndKillThird() {
        start("aaaaaa", /* periodSeconds= */ 0);
        kill(4);
        stage(Kind.EVICT, 4);
        commitAndSettle();
        kill(3);
    }

    @Test
    void an_eviction_that_would_leave_too_few_members_needs_a_new_node() {
        start("aaa", /* periodSeconds= */ 0);
        kill(3);
        String advice = stage(Kind.EVICT, 3);
        assertThat(advice).contains("start another node").doesNotContain("lower N");
        startNewNode();
        follow(advice);
    }

    @Test
    void so_does_an_automatic_one() {
        start("aaa", PERIOD_SECONDS);
        kill(3);
        run(LONG_SECONDS);
        EvictionStatus status =
                Objects.requireNonNull(cluster.at(2).snapshot().ring().eviction());
        startNewNode();
        follow(status.waitingFor());
    }

    @Test
    void a_leave_that_would_leave_too_few_members_works_with_the_lower_n() {
        start("aaa", /* periodSeconds= */ 0);
        follow(stage(Kind.LEAVE, 3));
    }

    @ParameterizedTest
    @ValueSource(strings = {"aaa", "aaaa"})
    void a_running_member_leaves_instead_of_being_removed(String zones) {
        start(zones, /* periodSeconds= */ 0);
        String advice = stage(Kind.REMOVE, 3);
        assertThat(advice).doesNotContain("stop it");
        follow(advice);
    }

    @Test
    void a_member_of_two_replicas_is_replaced_instead_of_evicted() {
        start("aaaa", /* periodSeconds= */ 0);
        ask(ClusterCommand.Stage.replicas(2));
        commitAndSettle();
        kill(4);
        String advice = stage(Kind.EVICT, 4);
        assertThat(advice).contains("permanently gone");
        startNewNode();
        follow(advice);
    }

    @Test
    void a_second_dead_member_is_removed_while_the_evicted_one_is_away() {
        evictFourthAndKillThird();
        follow(stage(Kind.EVICT, 3));
        assertThat(topology().evicted()).isEqualTo(node(4));
    }

    @Test
    void a_second_dead_member_is_replaced_by_the_evicted_one_once_that_has_handed_off_its_data() {
        evictFourthAndKillThird();
        cluster.restart(4).handle(new ControlEvent.StoredBytesChanged(1_000));
        run(4);
        assertThat(ask(new ClusterCommand.Stage(Kind.REPLACE, node(3), 0, node(4)))
                        .refusal())
                .contains("keep it running")
                .doesNotContain("empty data directory");

        cluster.at(4).handle(new ControlEvent.StoredBytesChanged(0));
        run(4);
        follow(stage(Kind.EVICT, 3));
        assertThat(topology().settled().memberIds()).contains(node(4)).doesNotContain(node(3));
    }

    /** With three members the warning must not name an eviction, which would be refused. */
    @ParameterizedTest
    @ValueSource(strings = {"aaa", "aaaa"})
    void the_first_command_in_the_warning_about_a_dead_member_frees_the_change(String zones) {
        start(zones, /* periodSeconds= */ 0);
        kill(3);
        stage(Kind.WEIGHT, 1);
        String warning = commit().warnings().getFirst();
        runCommand(commandsIn(warning).getFirst());
        commitAndSettle();
    }

    @Test
    void the_command_in_the_status_frees_a_change_that_waits_for_a_dead_member() {
        start("aaaa", /* periodSeconds= */ 0);
        kill(3);
        stage(Kind.WEIGHT, 1);
        commit();
        String advice = String.join("; ", cluster.at(2).snapshot().ring().waitingFor());
        assertThat(advice).contains("permanently gone");
        follow(advice);
    }

    @Test
    void a_member_that_reaches_only_a_minority_advises_no_removal() {
        start("aaaaa", PERIOD_SECONDS);
        cluster.isolate(2);
        run(3 * LONG_SECONDS);
        stage(Kind.WEIGHT, 1);
        List<String> warnings = commit().warnings();

        assertThat(warnings + " " + cluster.at(2).snapshot().ring())
                .contains("reaches no majority")
                .doesNotContain("--force", "cluster evict");
    }
}
