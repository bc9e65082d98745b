package dev.gramme.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.DeleteStatus;
import dev.gramme.api.Json;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletes many keys. {@code ClientCommandsTest} deletes one. */
class DeleteCommandTest {
    private static final String LINK = "/v1/deletes/carts/abc";

    private FakeNode node;

    @BeforeEach
    void started() throws IOException {
        node = new FakeNode();
        node.answering(
                asked -> status(asked.uri().equals(LINK) && asked.method().equals("GET") ? "done" : "running"));
    }

    @AfterEach
    void stopped() {
        node.close();
    }

    private static Reply status(String state) {
        return status(state, null);
    }

    private static Reply status(String state, String waitingFor) {
        DeleteStatus status = new DeleteStatus(
                LINK,
                "carts",
                "a",
                null,
                null,
                null,
                null,
                null,
                state,
                1_234,
                0.5,
                "2026-12-20T00:00:00Z",
                waitingFor);
        return Reply.json(new String(Json.write(status), StandardCharsets.UTF_8));
    }

    @Test
    void a_confirmed_delete_is_followed_until_it_is_done() {
        Run run = Terminal.runWithInput("y\n", "delete", "carts", "--prefix", "a/b", "-u", node.url());

        assertThat(run.status()).isEqualTo(ExitStatus.OK);
        assertThat(run.out()).isEqualTo("Delete all keys of carts that begin with \"a/b\"? [y/N] ");
        assertThat(run.err()).isEqualTo("done: 1,234 keys or records of carts were deleted\n");
        assertThat(node.uris()).containsExactly("DELETE /v1/kv/carts?prefix=a%2Fb", "GET " + LINK);
    }

    @Test
    void a_delete_says_once_what_it_is_waiting_for() {
        node.answering(asked -> node.asked.size() < 3 ? status("running", "n2 is down") : status("done"));

        Run run = Terminal.run("delete", "carts", "--prefix", "a", "--yes", "-u", node.url());

        assertThat(run.err()).startsWith("waiting: n2 is down\n").containsOnlyOnce("waiting");
    }

    @Test
    void nothing_is_deleted_without_a_yes() {
        Run run = Terminal.runWithInput("\n", "delete", "carts", "--all", "-u", node.url());

        assertThat(run.status()).isEqualTo(ExitStatus.NOT_FOUND);
        assertThat(node.uris()).isEmpty();
    }

    @Test
    void json_is_the_last_status() throws IOException {
        Run run = Terminal.run("delete", "carts", "--all", "--yes", "--json", "-u", node.url());

        assertThat(Json.read(run.out().getBytes(StandardCharsets.UTF_8), DeleteStatus.class)
                        .state())
                .isEqualTo("done");
    }

    @Test
    void a_delete_in_the_background_is_followed_and_cancelled_by_its_id() {
        assertThat(Terminal.run("delete", "carts", "--follow", "abc", "-u", node.url())
                        .status())
                .isEqualTo(ExitStatus.OK);
        node.answering(status("cancelled"));
        assertThat(Terminal.run("delete", "carts", "--cancel", "abc", "-u", node.url())
                        .out())
                .isEqualTo("cancelled: 1,234 keys or records of carts were deleted\n");

        assertThat(node.uris()).containsExactly("GET " + LINK, "DELETE " + LINK);
    }

    @Test
    void deletes_in_the_background_are_listed() {
        node.answering(asked -> Reply.json(
                "{\"bucket\":\"carts\",\"deletes\":[" + status("running").body() + "]}"));

        Run run = Terminal.run("delete", "carts", "--list", "-u", node.url());

        assertThat(run.out()).containsPattern("ID +STATE +PREFIX +DELETED +BEGAN\nabc +running +a +1234 +2026-12-20T");
        assertThat(node.uris()).containsExactly("GET /v1/deletes/carts");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delete carts",
                "delete carts key --all --prefix a",
                "delete carts key --all --to 1",
                "delete carts key --all --list",
                "delete carts key --all --sort 1",
                "delete carts key --to 1 --strict",
                "delete carts key --to=",
                "delete carts key --prefix=",
                "delete carts key --sort=",
                "delete carts key --sort-as time",
                "delete carts --all --to 1",
                "delete carts --all --sort 1",
                "delete carts --all --prefix a",
                "delete carts --prefix=",
                "delete carts --all --strict",
                "delete carts --all --context abc",
            })
    void unclear_wishes_are_refused(String command) {
        String[] words = (command + " -y -u " + node.url()).split(" ");
        assertThat(Terminal.run(words).status()).isEqualTo(2);
        assertThat(node.uris()).isEmpty();
    }

    @Test
    void a_delete_that_may_have_begun_is_indeterminate() {
        node.answering(Reply.problem(503, "indeterminate", "indeterminate"));

        Run run = Terminal.run("delete", "carts", "--all", "-y", "--idempotency-key", "mine", "-u", node.url());

        assertThat(run.status()).isEqualTo(ExitStatus.INDETERMINATE);
        assertThat(run.err()).contains("--idempotency-key mine");
    }

    @Test
    void a_poll_that_fails_is_repeated() {
        Iterator<Reply> replies = List.of(
                        status("running"), Reply.problem(503, "unavailable", "failed"), status("done"))
                .iterator();
        node.answering(asked -> replies.next());

        Run run = Terminal.run("delete", "carts", "--all", "-y", "-u", node.url());

        assertThat(run.status()).isEqualTo(ExitStatus.OK);
        assertThat(run.err()).contains("trying again", "done: 1,234 keys");
    }

    @Test
    void a_delete_whose_progress_is_unknown_is_indeterminate() {
        node.answering(asked ->
                asked.method().equals("GET") ? Reply.problem(403, "right-missing", "failed") : status("running"));

        Run run = Terminal.run("delete", "carts", "--all", "-y", "-u", node.url());

        assertThat(run.status()).isEqualTo(ExitStatus.INDETERMINATE);
    }
}
