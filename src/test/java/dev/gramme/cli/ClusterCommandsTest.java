package dev.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.cli.Terminal.Run;
import dev.gramme.model.text.Units;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code gramme cluster …} against a fake node. */
class ClusterCommandsTest {
    private static final String PLAN = "{\"plan\":\"abc\",\"from\":{\"version\":1},\"to\":{\"version\":2},"
            + "\"changes\":[{\"node\":\"n4\",\"change\":\"join\"},{\"node\":\"n3\",\"change\":\"replace\",\"successor\":\"n5\"},"
            + "{\"node\":\"n1\",\"change\":\"weight\",\"weight\":200}],"
            + "\"shares\":[{\"id\":\"n1\",\"zone\":\"a\",\"weight\":200,\"before\":256,\"after\":192,\"gains\":0,\"bytesToReceive\":0},"
            + "{\"id\":\"n4\",\"zone\":\"b\",\"weight\":100,\"before\":0,\"after\":64,\"gains\":64,\"bytesToReceive\":2097152}],\"moves\":64,\"leastMoves\":60,\"bytesToMove\":2097152,\"warnings\":[\"12"
            + " partitions have 2 owners\"]}";
    private static final String SETTLED = "{\"seenBy\":\"n1\",\"standing\":\"n1 is a member of ring 2\","
            + "\"ring\":{\"version\":2,\"members\":[\"n1\",\"n2\"],\"partitions\":256,\"replicas\":2},\"change\":null,"
            + "\"waitingFor\":[],\"staged\":[],\"problems\":[],\"collection\":{},\"members\":[{\"id\":\"n1\",\"liveness\":\"up\",\"standing\":\"serving\",\"writable\":true,\"inRing\":true,"
            + "\"partitions\":256,\"partitionsAfter\":256}]}";
    private static final String UNCHANGED = SETTLED.replace("\"version\":2", "\"version\":1");
    private static final String CHANGING = "{\"seenBy\":\"n1\",\"standing\":\"n1 is a member of ring 1\","
            + "\"ring\":{\"version\":1,\"members\":[\"n1\"],\"partitions\":256,\"replicas\":2},"
            + "\"change\":{\"id\":\"4@n1\",\"to\":{\"version\":2},\"members\":[{\"id\":\"n1\",\"phase\":\"prepared\",\"gains\":0},"
            + "{\"id\":\"n2\",\"phase\":\"none\",\"gains\":64,\"received\":16,\"receivedBytes\":1048576,\"expectedBytes\":4194304,\"bytesPerSecond\":1048576,\"secondsLeft\":3}]},\"waitingFor\":[\"n2:"
            + " it is down; start it\"],\"staged\":[{\"node\":\"n7\",\"change\":\"leave\"}],\"problems\":[\"the seed x:1"
            + " can't be found\"],\"collection\":{},"
            + "\"members\":[{\"id\":\"n1\",\"liveness\":\"up\",\"standing\":\"serving\",\"writable\":true,\"inRing\":true,\"partitions\":256,\"partitionsAfter\":192},"
            + "{\"id\":\"n2\",\"liveness\":\"down\",\"standing\":\"leaving-for-restart\",\"writable\":true,\"inRing\":false,\"partitions\":0,"
            + "\"partitionsAfter\":64}]}";

    private FakeNode node;

    @BeforeEach
    void a_node() throws IOException {
        node = new FakeNode();
    }

    @AfterEach
    void stopped() {
        node.close();
    }

    private Run cluster(String... words) {
        return clusterWithInput("", words);
    }

    private Run clusterWithInput(String input, String... words) {
        String[] all = new String[words.length + 3];
        all[0] = "cluster";
        System.arraycopy(words, 0, all, 1, words.length);
        all[words.length + 1] = "--url";
        all[words.length + 2] = node.url();
        return Terminal.runWithInput(input, all);
    }

    /** Answers with these statuses in turn, and then repeats the last one. */
    private void answerWithStatuses(String... answerWithStatuses) {
        Iterator<String> next = List.of(answerWithStatuses).iterator();
        String[] last = {""};
        node.answering(asked -> {
            if (!asked.uri().matches("/v1/cluster/(status|cancel)")) {
                return Reply.json(PLAN);
            }
            last[0] = next.hasNext() ? next.next() : last[0];
            return Reply.json(last[0]);
        });
    }

    @Test
    void plan_shows_the_shares_the_moves_and_the_warnings() {
        node.answering(Reply.json(PLAN));
        Run run = cluster("plan");
        assertThat(run.status()).isZero();
        assertThat(run.out())
                .contains("plan abc: ring 1 becomes ring 2")
                .contains("join n4")
                .contains("replace n3 by n5")
                .contains("weight n1 200")
                .containsPattern("n1 +a +200 +256 \\(100.0%\\) +192 \\(75.0%\\) +-")
                .containsPattern("n4 +b +100 +- +64 \\(25.0%\\) +64, about 2.0 MiB")
                .contains("64 partition replicas move (the least possible: 60), about 2.0 MiB")
                .contains("WARNING: 12 partitions have 2 owners");
    }

    @Test
    void staging_a_change_prints_the_plan() {
        node.answering(Reply.json(PLAN));
        assertThat(cluster("leave").out()).contains("plan abc");
        assertThat(cluster("leave", "n2").status()).isZero();
        assertThat(cluster("replace", "n3", "n5").status()).isZero();
        assertThat(cluster("remove", "--force", "n3").status()).isZero();
        assertThat(cluster("evict", "n4").status()).isZero();
        assertThat(cluster("weight", "n1", "200").status()).isZero();
        assertThat(node.uris())
                .containsExactly(
                        "POST /v1/cluster/leave",
                        "POST /v1/cluster/leave",
                        "POST /v1/cluster/replace",
                        "POST /v1/cluster/remove",
                        "POST /v1/cluster/evict",
                        "POST /v1/cluster/weight");
        assertThat(node.asked.stream().map(FakeNode.Asked::body))
                .containsExactly(
                        "{}",
                        "{\"node\":\"n2\"}",
                        "{\"old\":\"n3\",\"new\":\"n5\"}",
                        "{\"node\":\"n3\",\"force\":true}",
                        "{\"node\":\"n4\"}",
                        "{\"node\":\"n1\",\"weight\":200}");
    }

    @Test
    void usage_errors_send_no_request() {
        assertThat(cluster("remove", "n3").status()).isEqualTo(ExitStatus.USAGE);
        assertThat(cluster("weight", "n1", "heavy").status()).isEqualTo(ExitStatus.USAGE);
        assertThat(cluster().status()).isEqualTo(ExitStatus.USAGE);
        assertThat(node.asked).isEmpty();
    }

    @Test
    void a_refusal_prints_the_message_of_the_server() {
        node.answering(Reply.problem(409, "ring-refused", "failed"));
        for (String[] words : List.of(
                new String[] {"leave"},
                new String[] {"plan"},
                new String[] {"commit", "abc"},
                new String[] {"cancel"},
                new String[] {"join", "a:1"})) {
            Run run = cluster(words);
            assertThat(run.status()).isEqualTo(ExitStatus.FAILED);
            assertThat(run.err()).contains("It is ring-refused: so it is").contains("Do something");
        }
    }

    @Test
    void commit_of_a_named_plan_starts_it_and_says_how_to_watch() {
        node.answering(Reply.json(PLAN));
        Run run = cluster("commit", "abc");
        assertThat(run.status()).isZero();
        assertThat(run.out()).contains("moving to ring 2").contains("status --watch");
        assertThat(node.uris()).containsExactly("POST /v1/cluster/commit");
        assertThat(node.asked.getFirst().body()).isEqualTo("{\"plan\":\"abc\"}");
    }

    @Test
    void commit_without_a_name_shows_the_plan_and_asks_for_confirmation() {
        node.answering(Reply.json(PLAN));
        Run no = clusterWithInput("n\n", "commit");
        assertThat(no.status()).isEqualTo(ExitStatus.NOT_FOUND);
        assertThat(no.out()).contains("plan abc").contains("[y/N]").contains("not committed");
        assertThat(clusterWithInput("", "commit").status()).isEqualTo(ExitStatus.NOT_FOUND);
        assertThat(node.uris()).containsOnly("GET /v1/cluster/plan");

        assertThat(clusterWithInput("yes\n", "commit").status()).isZero();
        assertThat(cluster("commit", "--yes").status()).isZero();
        assertThat(node.uris()).contains("POST /v1/cluster/commit");
    }

    @Test
    @Tag("slow")
    void commit_with_watch_waits_for_a_node_that_is_starting() {
        answerWithNothingStagedAndThen(PLAN.replaceAll("replace|(?<=change\":\")weight", "join"));
        Run run = cluster("commit", "--yes", "--watch");
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out()).contains("waiting for a node that asks to join", "done: ring 2");
    }

    @Test
    @Tag("slow")
    void commit_leaves_alone_what_somebody_else_stages_while_it_waits() {
        answerWithNothingStagedAndThen(PLAN);
        Run run = cluster("commit", "--yes", "--watch");
        assertThat(run.status()).isEqualTo(ExitStatus.FAILED);
        assertThat(node.uris()).hasSize(3).containsOnly("GET /v1/cluster/plan");
    }

    private void answerWithNothingStagedAndThen(String plan) {
        AtomicInteger refusals = new AtomicInteger(2);
        Reply nothing = new Reply(409, "application/problem+json", "{\"detail\":\"nothing is staged\"}", List.of());
        node.answering(asked -> refusals.getAndDecrement() > 0
                ? nothing
                : Reply.json(asked.uri().endsWith("/status") ? SETTLED : plan));
    }

    @Test
    @Tag("slow")
    void watch_ends_when_the_ring_is_settled() {
        answerWithStatuses(CHANGING, SETTLED);
        Run run = cluster("commit", "abc", "--watch");
        assertThat(run.status()).isZero();
        assertThat(run.out())
                .containsPattern("n2 +\\[#{6}\\.{18}] +16 of 64 partitions +1.0 MiB +1.0 MiB/s +about 3 s left")
                .contains("phases: n1 prepared n2 none")
                .contains("waiting: n2: it is down; start it")
                .contains("done: ring 2: 2 members");
    }

    @Test
    @Tag("slow")
    void watch_goes_on_when_a_node_answers_that_has_not_heard_of_the_change() {
        answerWithStatuses(UNCHANGED, CHANGING, UNCHANGED, SETTLED);
        Run run = cluster("commit", "abc", "--watch");
        assertThat(run.status()).isZero();
        assertThat(run.out()).contains("done: ring 2").doesNotContain("withdrawn");
    }

    @Test
    @Tag("slow")
    void watch_reports_that_a_change_was_withdrawn() {
        answerWithStatuses(CHANGING, UNCHANGED);
        Run run = cluster("status", "--watch");
        assertThat(run.status()).isEqualTo(ExitStatus.NOT_FOUND);
        assertThat(run.out()).contains("withdrawn");
    }

    @Test
    void status_shows_the_lag_of_streams_if_there_is_one() {
        answerWithStatuses(SETTLED);
        assertThat(cluster("status").out()).doesNotContain("streams");
        answerWithStatuses(SETTLED.replaceFirst("\\{", "{\"changesLagMillis\":1500,"));
        assertThat(cluster("status").out()).contains("streams of changes lag by 1500 ms at n1");
    }

    @Test
    void status_shows_a_node_that_was_stopped_outside_the_ring_as_left() {
        answerWithStatuses(CHANGING.replace("\"partitionsAfter\":64", "\"partitionsAfter\":0"));
        assertThat(cluster("status").out()).containsPattern("n2 +left ").doesNotContain("restarting");
    }

    @Test
    void status_shows_the_problems_of_members() {
        answerWithStatuses(SETTLED.replace("{\"id\":\"n1\",", "{\"id\":\"n1\",\"problem\":\"it has another key\","));
        assertThat(cluster("status").out()).contains("problem with n1: it has another key");
    }

    @Test
    void status_shows_the_ring_the_change_the_staged_changes_and_the_members() {
        answerWithStatuses(CHANGING);
        Run run = cluster("status");
        assertThat(run.status()).isZero();
        assertThat(run.out())
                .contains("n1 is a member of ring 1")
                .contains("change 4@n1 to ring 2 is in progress")
                .contains("16 of 64 partitions")
                .contains("staged: leave n7")
                .contains("problem: the seed x:1 can't be found")
                .contains("256 -> 192")
                .contains("down, restarting, not in the ring");
        assertThat(cluster("status", "--json").out()).contains("\"standing\"");
        assertThat(cluster("cancel").out()).contains("cancelled");
    }

    @Test
    void join_waits_until_the_node_has_found_the_cluster() {
        String alone = SETTLED.replace("\"members\":[\"n1\",\"n2\"]", "\"members\":[\"n1\"]");
        answerWithStatuses(alone, alone, SETTLED.replace("n1 is a member of ring 2", "n1 waits to join"));
        Run run = cluster("join", "a:1", "b:2");
        assertThat(run.status()).isZero();
        assertThat(run.out()).contains("n1 waits to join").contains("cluster plan");
        assertThat(node.asked.getFirst().body()).isEqualTo("{\"seeds\":[\"a:1\",\"b:2\"]}");
    }

    @Test
    void amounts_are_formatted_with_units() {
        assertThat(Units.bytes(999)).isEqualTo("999 B");
        assertThat(Units.bytes(1536)).isEqualTo("1.5 KiB");
        assertThat(Units.bytes(5L << 40)).isEqualTo("5.0 TiB");
        assertThat(Units.seconds(59)).isEqualTo("59 s");
        assertThat(Units.seconds(80)).isEqualTo("1 min 20 s");
        assertThat(Units.seconds(3_720)).isEqualTo("1 h 2 min");
        assertThat(Units.bar(0.5, 4)).isEqualTo("[##..]");
    }
}
