package dev.gramme.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands for keys also name, list and delete the records beneath a key. */
class RecordCommandsTest {
    private static final String DELETED = """
        {"link":"/v1/deletes/b/abc","bucket":"b","key":"ann","to":"2020-01-01T00%3A00","state":"done","deleted":7,\
        "progress":1,"began":"2026-12-20T00:00:00Z"}""";

    private final FakeNode node = new FakeNode();

    RecordCommandsTest() throws IOException {}

    @AfterEach
    void stop() {
        node.close();
    }

    private Run run(String command) {
        return Terminal.runWithInput("y\n", (command + " -u " + node.url()).split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "put b ann tea --sort a/b, PUT /v1/kv/b/ann/a%2Fb",
        "get b ann --sort .., GET /v1/kv/b/ann/%2E%2E",
        "update b ann --sort 7 --sort-as number --increment /n, PATCH /v1/kv/b/ann/00000000000000000007",
        "delete b ann --sort 2026 --sort-as time, DELETE /v1/kv/b/ann/2026-01-01T00%3A00%3A00%2E000Z",
        "explain b ann --sort 1, GET /v1/explain/b/ann/1",
        "ls b ann, GET /v1/kv/b/ann/?prefix=",
        "ls b ann --from a --to c --reverse --limit 5000, GET /v1/kv/b/ann/?prefix=&from=a&to=c&reverse=true&limit=1000",
        "ls b ann --prefix 0 --to 9 --sort-as number, GET /v1/kv/b/ann/?prefix=0&to=00000000000000000009",
        "ls b ann --from -1 --to 1.5 --sort-as number, GET /v1/kv/b/ann/?prefix=&from=0-99999999999999999999&to=00000000000000000001%2E5",
        "delete b ann --all, DELETE /v1/kv/b/ann/?all=true",
        "delete b ann --from a --to c --prefix b, DELETE /v1/kv/b/ann/?from=a&to=c&prefix=b",
    })
    void a_command_names_the_record_or_the_range(String command, String request) {
        node.answering(Reply.problem(400, "bad-key", "failed"));
        run(command);
        assertThat(node.uris()).containsExactly(request);
    }

    @ParameterizedTest
    @CsvSource({
        "put b ann tea --sort=, --sort is empty",
        "put b ann tea --sort-as number, Name a record with --sort",
        "get b ann --sort x --sort-as number, --sort 'x' is not a whole number",
        "ls b ann --from yesterday --sort-as time, --from 'yesterday' is not a time",
        "ls b --from a, Name a BUCKET and a KEY",
        "ls b --reverse, Name a BUCKET and a KEY",
        "ls b ann --limit 0, at least 1",
        "delete b ann --to 1x --sort-as number, --to '1x' is not a whole number",
    })
    void a_mistake_is_explained_and_no_node_is_asked(String command, String message) {
        Run run = run(command);
        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).contains(message);
        assertThat(node.uris()).isEmpty();
    }

    @Test
    void a_record_that_is_not_found_is_named_with_its_sort_key() {
        node.answering(Reply.of(404, ""));
        assertThat(run("get b ann --sort 1").err()).isEqualTo("not found: b/ann/1\n");
    }

    @Test
    void a_bucket_lists_both_parts_of_a_record_and_a_key_only_the_second() {
        String records = "{\"key\":\"ann\",\"sort\":\"a\\tb\"},{\"key\":\"ann\",\"sortBase64\":\"/w==\"}]}";
        node.answering(asked ->
                Reply.json("{\"keys\":[" + (asked.uri().contains("/ann/") ? "" : "{\"key\":\"ann\"},") + records));

        assertThat(run("ls b").out()).isEqualTo("ann\nann\ta\\tb\nann\t/w== (base64)\n");
        assertThat(run("ls b ann").out()).isEqualTo("a\\tb\n/w== (base64)\n");
    }

    @Test
    void a_limit_counts_over_all_pages() {
        node.answering(Reply.json("""
            {"keys":[{"key":"ann","sort":"1"},{"key":"ann","sort":"2"}],"next":"/v1/kv/b?cursor=x"}"""));

        assertThat(run("ls b ann --limit 3").out()).isEqualTo("1\n2\n1\n");
        assertThat(node.uris()).hasSize(2);
    }

    @Test
    void the_question_before_a_delete_shows_the_converted_bounds() {
        node.answering(Reply.json(DELETED));

        Run run = run("delete b ann --to 2020 --sort-as time");

        assertThat(run.out()).isEqualTo("Delete all records of b/ann before \"2020-01-01T00:00:00.000Z\"? [y/N] ");
        assertThat(run.err()).isEqualTo("done: 7 records of b/ann were deleted\n");
    }

    @Test
    void a_delete_of_records_is_listed_with_its_key_and_bounds() {
        node.answering(Reply.json("{\"bucket\":\"b\",\"deletes\":[" + DELETED + "]}"));
        assertThat(run("delete b --list").out()).containsPattern("abc +done +ann/ before \"2020-01-01T00:00\" +7 ");
    }
}
