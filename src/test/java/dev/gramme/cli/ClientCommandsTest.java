package dev.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.Json;
import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.ClusterVersionStatus;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.PurgeSums;
import dev.gramme.api.cluster.RingHead;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.cli.Terminal.Run;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests get, put, delete, explain and status against nodes that answer, refuse, break the connection or can't be
 * reached.
 */
class ClientCommandsTest {
    private FakeNode node;
    private FakeNode second;

    @BeforeEach
    void two_nodes() throws IOException {
        node = new FakeNode();
        second = new FakeNode();
    }

    @AfterEach
    void stopped() {
        node.close();
        second.close();
    }

    @Test
    void get_prints_the_value_and_nothing_else() {
        node.answering(Reply.of(200, "hello\n", "Gramme-Context: abc"));

        Run run = Terminal.run("get", "greetings", "a/b c", "--r", "2", "-u", node.url());

        assertThat(run).isEqualTo(new Run(ExitStatus.OK, "hello\n", ""));
        assertThat(node.uris()).containsExactly("GET /v1/kv/greetings/a%2Fb%20c?r=2");
    }

    @Test
    void every_command_sends_the_dots_of_a_bucket_name_unescaped(@TempDir Path directory) throws IOException {
        String words = Files.writeString(directory.resolve("words"), "k").toString();

        Terminal.run("get", "v1.users", "a.b", "-u", node.url());
        Terminal.run("put", "v1.users", "a.b", "v", "-u", node.url());
        Terminal.run("delete", "v1.users", "a.b", "-u", node.url());
        Terminal.run("explain", "v1.users", "a.b", "-u", node.url());
        Terminal.run("import", words, "--bucket", "v1.users", "-u", node.url());

        assertThat(node.uris())
                .containsExactly(
                        "GET /v1/kv/v1.users/a%2Eb",
                        "PUT /v1/kv/v1.users/a%2Eb",
                        "DELETE /v1/kv/v1.users/a%2Eb",
                        "GET /v1/explain/v1.users/a%2Eb",
                        "GET /v1/buckets/v1.users",
                        "PUT /v1/kv/v1.users/k");
    }

    @Test
    void get_shows_the_context_on_request() {
        node.answering(Reply.of(200, "hello", "Gramme-Context: abc"));

        assertThat(Terminal.run("get", "b", "k", "-c", "-u", node.url()).err()).isEqualTo("context: abc\n");
    }

    @Test
    void get_of_siblings_lists_them_with_the_context_that_replaces_them() {
        node.answering(new Reply(
                300,
                "application/json",
                "{\"siblings\":[{\"dot\":\"a:1\",\"text\":\"milk\"},{\"dot\":\"b:1\",\"value\":\"/w==\"},"
                        + "{\"dot\":\"c:1\",\"deleted\":true}]}",
                List.of("Gramme-Context: both")));

        Run run = Terminal.run("get", "carts", "me", "-u", node.url());

        assertThat(run.status()).isEqualTo(ExitStatus.SIBLINGS);
        assertThat(run.out()).isEqualTo("a:1\tmilk\nb:1\t/w== (base64)\nc:1\t(deleted)\n");
        assertThat(run.err()).contains("3 siblings", "put --replace", "context: both");
    }

    /** Lets the node answer a read of a key with {@code read}, and take every write. */
    private void answerReadsWith(String consistency, Reply read) {
        node.answering(asked -> asked.uri().startsWith("/v1/buckets/")
                ? Reply.json("{\"bucket\":\"b\",\"consistency\":\"" + consistency + "\"}")
                : asked.method().equals("GET") ? read : Reply.of(204, ""));
    }

    @Test
    void put_with_replace_sends_the_context_of_whatever_a_read_finds() {
        for (int status : new int[] {200, 300, 404}) {
            answerReadsWith("eventual", Reply.of(status, "", "Gramme-Context: seen" + status));

            Run run = Terminal.run("put", "b", "k", "v", "--replace", "--r", "3", "-u", node.url());

            assertThat(run.status()).isZero();
            assertThat(node.uris()).endsWith("GET /v1/kv/b/k?r=3&resolve=siblings", "PUT /v1/kv/b/k?r=3");
            assertThat(node.asked.getLast().header("Gramme-Context")).isEqualTo("seen" + status);
        }
    }

    @Test
    void put_with_replace_is_unconditional_in_a_strong_bucket() {
        answerReadsWith("strong", Reply.of(200, "", "Gramme-Context: seen"));

        assertThat(Terminal.run("put", "b", "k", "v", "--replace", "-u", node.url())
                        .status())
                .isZero();
        assertThat(node.asked.getLast().header("Gramme-Context")).isNull();
    }

    @Test
    void put_with_replace_writes_nothing_if_the_read_fails() {
        answerReadsWith("eventual", Reply.problem(503, "unavailable", ""));

        Run run = Terminal.run("put", "b", "k", "v", "--replace", "--json", "-u", node.url());

        assertThat(run.status()).isEqualTo(ExitStatus.FAILED);
        assertThat(run.out()).contains("\"failed\"");
        assertThat(node.uris()).noneMatch(uri -> uri.startsWith("PUT"));
    }

    @Test
    void put_with_replace_takes_no_other_context_or_condition() {
        for (String flag : List.of("--context=abc", "--if-absent")) {
            assertThat(Terminal.run("put", "b", "k", "v", "--replace", flag, "-u", node.url())
                            .status())
                    .isEqualTo(ExitStatus.USAGE);
        }
        assertThat(node.uris()).isEmpty();
    }

    @Test
    void get_of_a_missing_key_has_its_own_exit_status() {
        node.answering(Reply.noValue("the replicas have never seen b/k", "c"));

        Run run = Terminal.run("get", "b", "k", "-u", node.url());

        assertThat(run).isEqualTo(new Run(ExitStatus.NOT_FOUND, "", "not found: b/k\n"));
        node.answering(Reply.noValue("expired: b/k", "c"));
        assertThat(Terminal.run("get", "b", "k", "-u", node.url()).err()).isEqualTo("deleted, or expired: b/k\n");
    }

    @Test
    void get_prints_the_error_and_the_hint_of_the_server() {
        node.answering(Reply.problem(503, "unavailable", ""));

        Run run = Terminal.run("get", "b", "k", "-u", node.url());

        assertThat(run).isEqualTo(new Run(ExitStatus.FAILED, "", "It is unavailable: so it is\nDo something\n"));
    }

    @Test
    void put_sends_the_value_its_type_its_contexts_and_an_idempotency_key() {
        node.answering(Reply.of(204, "", "Gramme-Context: new", "Gramme-Siblings: 2"));

        Run run = Terminal.run("put", "b", "k", "hello", "-c", "one,two", "-t", "text/x", "--w", "3", "-u", node.url());

        assertThat(run).isEqualTo(new Run(0, "", "written; the key has 2 siblings now\ncontext: new\n"));
        FakeNode.Asked asked = node.asked.get(0);
        assertThat(asked.uri()).isEqualTo("/v1/kv/b/k?w=3");
        assertThat(asked.body()).isEqualTo("hello");
        assertThat(asked.header("Gramme-Context")).isEqualTo("one,two");
        assertThat(asked.header("Content-Type")).isEqualTo("text/x");
        assertThat(asked.header("Idempotency-Key")).hasSizeGreaterThan(10);
    }

    @Test
    void put_with_a_ttl_prints_the_expiry_time() {
        node.answering(Reply.of(204, "", "Gramme-Expires: 2026-11-21T12:00:00Z"));

        Run run = Terminal.run("put", "b", "k", "v", "--ttl", "60", "-u", node.url());

        assertThat(run).isEqualTo(new Run(ExitStatus.OK, "", "written; it expires at 2026-11-21T12:00:00Z\n"));
        assertThat(node.asked.getFirst().header("Gramme-Ttl")).isEqualTo("60");
    }

    @Test
    void put_reads_a_file_or_standard_input(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("value"), "from a file");

        Terminal.run("put", "b", "k", "-f", file.toString(), "-u", node.url());
        Terminal.runWithInput("from standard input", "put", "b", "k", "-", "-u", node.url());

        assertThat(node.asked).extracting(FakeNode.Asked::body).containsExactly("from a file", "from standard input");
    }

    @Test
    void put_of_a_missing_file_names_the_file() {
        Run run = Terminal.run("put", "b", "k", "-f", "no-such-file", "-u", node.url());

        assertThat(run).isEqualTo(new Run(ExitStatus.FAILED, "", "gramme: no-such-file: no such file or directory\n"));
    }

    @Test
    void put_without_a_value_is_a_usage_error() {
        assertThat(Terminal.run("put", "b", "k").status()).isEqualTo(ExitStatus.USAGE);
    }

    @Test
    void failed_and_indeterminate_writes_have_different_exit_statuses() {
        node.answering(Reply.problem(503, "unavailable", "failed"));
        assertThat(Terminal.run("put", "b", "k", "v", "-u", node.url()).status())
                .isEqualTo(ExitStatus.FAILED);

        node.answering(Reply.problem(503, "indeterminate", "indeterminate"));
        Run run = Terminal.run("put", "b", "k", "v", "--idempotency-key", "mine", "-u", node.url());
        assertThat(run.status()).isEqualTo(ExitStatus.INDETERMINATE);
        assertThat(run.err()).contains("--idempotency-key mine");

        node.answering(Reply.of(500, "an error of something between"));
        assertThat(Terminal.run("delete", "b", "k", "-u", node.url()).status()).isEqualTo(ExitStatus.INDETERMINATE);
    }

    @Test
    void a_write_without_a_response_is_indeterminate() {
        node.answering(Reply.lost());

        Run run = Terminal.run("put", "b", "k", "v", "-u", node.url());

        assertThat(run.status()).isEqualTo(ExitStatus.INDETERMINATE);
        assertThat(run.err()).contains("no node answered").contains(node.url());
    }

    @Test
    void a_write_without_a_response_stays_indeterminate_if_the_next_node_refuses_it() {
        node.answering(Reply.lost());
        second.answering(Reply.problem(503, "unavailable", "failed"));

        Run run = Terminal.run("put", "b", "k", "v", "-u", node.url() + "," + second.url());

        assertThat(run.status()).isEqualTo(ExitStatus.INDETERMINATE);
    }

    @Test
    void the_next_node_gets_the_same_write_if_the_first_does_not_answer() {
        node.answering(Reply.lost());

        Run run = Terminal.run("put", "b", "k", "v", "-u", node.url() + "," + second.url());

        assertThat(run.status()).isEqualTo(ExitStatus.OK);
        assertThat(second.asked.get(0).header("Idempotency-Key"))
                .isEqualTo(node.asked.get(0).header("Idempotency-Key"));
    }

    @Test
    void the_next_node_is_asked_if_the_first_is_not_ready_or_unreachable() throws IOException {
        node.answering(Reply.problem(503, "not-ready", "failed"));

        Run run = Terminal.run("delete", "b", "k", "-u", unusedAddress() + "," + node.url() + "," + second.url());

        assertThat(run).isEqualTo(new Run(ExitStatus.OK, "", "deleted\n"));
        assertThat(node.uris()).containsExactly("DELETE /v1/kv/b/k");
        assertThat(second.uris()).containsExactly("DELETE /v1/kv/b/k");
    }

    @Test
    void a_write_fails_if_no_node_can_be_reached() throws IOException {
        String unusedAddress = unusedAddress();

        Run run = Terminal.run("put", "b", "k", "v", "-u", unusedAddress);

        assertThat(run.status()).isEqualTo(ExitStatus.FAILED);
        assertThat(run.err()).contains(unusedAddress + ": can't connect").contains("--url");
    }

    @Test
    void an_invalid_address_is_refused_with_an_example() {
        for (String address : List.of("localhost:8080", "127.0.0.1:8080", "http://")) {
            Run run = Terminal.run("get", "b", "k", "-u", address);

            assertThat(run.status()).isEqualTo(ExitStatus.FAILED);
            assertThat(run.err()).isEqualTo("gramme: invalid --url '" + address + "'. Use http://HOST:PORT\n");
        }
    }

    @Test
    void an_invalid_header_value_is_reported_and_nothing_is_sent() {
        Run run = Terminal.run("put", "b", "k", "v", "-t", "text\nplain", "-u", node.url());

        assertThat(run.status()).isEqualTo(ExitStatus.FAILED);
        assertThat(run.err()).contains("can't send the request");
        assertThat(node.asked).isEmpty();
    }

    @Test
    void explain_shows_what_each_replica_holds() {
        node.answering(Reply.json("""
            {"partition":7,"token":"ff","merged":{},"replicas":[
             {"node":"n1","owner":true,"liveness":"up","answer":"held","hinted":false,
              "siblings":[{"dot":"a:1","deleted":false,"bytes":5},{"dot":"b:2","deleted":true,"bytes":0}]},
             {"node":"n4","owner":false,"liveness":"up","answer":"held","hinted":true,"siblings":[]}]}\
            """));

        Run run = Terminal.run("explain", "b", "k", "-u", node.url());

        assertThat(run.status()).isZero();
        assertThat(run.out()).isEqualTo("""
            partition 7, token ff
            NODE  ROLE      STATE  ANSWER  VERSIONS
            n1    owner     up     held    a:1 5 bytes; b:2 deleted
            n4    fallback  up     held    - (kept as a hint)
            """);
    }

    @Test
    void status_is_zero_only_if_every_member_is_up_and_accepts_writes() {
        node.answering(status(member("n1", "up", true)));
        assertThat(Terminal.run("status", "-u", node.url()).status()).isZero();

        Member full = member("n1", "up", false);
        node.answering(status(full));
        assertThat(Terminal.run("status", "-u", node.url()).status()).isEqualTo(ExitStatus.NOT_FOUND);

        node.answering(status(full, member("n2", "down", true)));
        Run run = Terminal.run("status", "-u", node.url());
        Run ofCluster = Terminal.run("cluster", "status", "-u", node.url());
        assertThat(ofCluster.out()).isEqualTo(run.out());
        assertThat(ofCluster.status()).as("as in the first release").isZero();

        assertThat(run.status()).isEqualTo(ExitStatus.NOT_FOUND);
        assertThat(run.out().lines().skip(4).map(line -> line.split(" +")[1])).containsExactly("STATE", "up,", "down");
        assertThat(run.out()).contains("read-only").contains("never").contains("12");
    }

    private static Member member(String id, String liveness, boolean writable) {
        long heard = liveness.equals("up") ? 0 : -1;
        return new Member(
                id, "z", 100, "b:1", "h:1", liveness, "serving", writable, heard, true, 8, 8, 0, 1, "", "", 12);
    }

    private static Reply status(Member... members) {
        RingHead ring = new RingHead(1, "", 1, 8, List.of("n1"), null);
        PurgeSums purges = new PurgeSums(0, 0, null, List.of());
        return Reply.json(new String(
                Json.write(new ClusterStatus(
                        "c",
                        null,
                        new ClusterVersionStatus("1.0", false, false, false, "cluster version 1.0"),
                        "n1",
                        "",
                        ring,
                        null,
                        List.of(),
                        List.of(),
                        0,
                        purges,
                        0,
                        List.of(),
                        List.of(members),
                        List.of(),
                        null,
                        null)),
                StandardCharsets.UTF_8));
    }

    @Test
    void a_missing_or_unknown_command_lists_all_commands() {
        assertThat(Terminal.run().status()).isEqualTo(ExitStatus.USAGE);
        assertThat(Terminal.run().err()).contains("demo").contains("import");
        assertThat(Terminal.run("gte").status()).isEqualTo(ExitStatus.USAGE);
        assertThat(Terminal.run("put", "--version").out()).startsWith("gramme ");
    }

    private static String unusedAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "http://127.0.0.1:" + socket.getLocalPort();
        }
    }
}
