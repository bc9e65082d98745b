package dev.gramme.cli.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.cli.Terminal;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LsCommandTest {
    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode().answering(asked -> switch (asked.uri()) {
            case "/v1/kv/b?prefix=a%20", "/v1/kv/b?prefix=" ->
                Reply.json("{\"bucket\":\"b\",\"keys\":[{\"key\":\"a 1\"}],\"next\":\"/v1/kv/b?cursor=x\"}");
            case "/v1/kv/b?cursor=x" ->
                Reply.json("{\"bucket\":\"b\",\"keys\":[{\"key\":\"a 2\"},{\"keyBase64\":\"/w==\"}]}");
            case "/v1/kv/odd?prefix=" -> Reply.json("{\"bucket\":\"odd\",\"keys\":[{\"key\":\"\\u001b[2J\\n\"}]}");
            case "/v1/buckets" -> Reply.json("{\"buckets\":[{\"bucket\":\"b\",\"keys\":1200,\"bytes\":2048}]}");
            default -> Reply.problem(503, "unavailable", "failed");
        });
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void ls_follows_the_links_and_prints_one_key_a_line() {
        Terminal.Run run = Terminal.run("ls", "b", "--prefix", "a ", "--url", node.url());
        assertEquals(new Terminal.Run(0, "a 1\na 2\n/w== (base64)\n", ""), run);
        assertEquals(List.of("GET /v1/kv/b?prefix=a%20", "GET /v1/kv/b?cursor=x"), node.uris());
    }

    @Test
    void tables_cost_no_request_of_their_own() {
        node.answering(asked -> Reply.json(
                "{\"buckets\":[{\"bucket\":\"dynamodb.shop.0123456789abcdef.000001s\",\"tableName\":\"shop\"}]}"));
        Terminal.Run run = Terminal.run("ls", "--url", node.url());
        assertEquals("shop (table)", run.out().lines().toList().getLast().split("  ", 2)[0]);
        assertEquals(List.of("GET /v1/buckets"), node.uris());
    }

    @Test
    void ls_prints_json_lines() {
        Terminal.Run run = Terminal.run("ls", "b", "--json", "--url", node.url());
        assertEquals("{\"key\":\"a 1\"}\n{\"key\":\"a 2\"}\n{\"keyBase64\":\"/w==\"}\n", run.out());
    }

    @Test
    void a_key_can_not_command_the_terminal_and_json_is_exact() {
        assertEquals(
                "\\u001b[2J\\n\n",
                Terminal.run("ls", "odd", "--url", node.url()).out());
        assertEquals(
                "{\"key\":\"\\u001B[2J\\n\"}\n",
                Terminal.run("ls", "odd", "--json", "--url", node.url()).out());
    }

    @Test
    void ls_without_a_bucket_lists_the_buckets() {
        assertEquals(
                "BUCKET  KEYS   SIZE\nb       1,200  2.0 KiB\n",
                Terminal.run("ls", "--url", node.url()).out());
        assertEquals(2, Terminal.run("ls", "--prefix", "a", "--url", node.url()).status());
    }

    @Test
    void a_listing_that_breaks_off_fails() {
        Terminal.Run run = Terminal.run("ls", "other", "--url", node.url());
        assertEquals(4, run.status());
        assertTrue(run.err().contains("It is unavailable"), run.err());
    }

    @Test
    void keys_and_their_records_are_sorted_by_their_bytes_across_pages() {
        node.answering(asked -> Reply.json((asked.uri().endsWith("x")
                        ? "{'keys':[{'key':'a','sort':'1'},{'key':'a'},{'key':'\\uFF21'},{'key':'B'}]}"
                        : "{'keys':[{'keyBase64':'/w=='},{'key':'\\uD83D\\uDE00'},{'key':'a!'}],'next':'/v1/kv/b?cursor=x'}")
                .replace('\'', '"')));

        assertEquals(
                "B\na\na\t1\na!\nＡ\n😀\n/w== (base64)\n",
                Terminal.run("ls", "b", "--url", node.url()).out());
        assertEquals(
                "B\n",
                Terminal.run("ls", "b", "--limit", "1", "--url", node.url()).out());
        assertEquals(
                "/w== (base64)\n",
                Terminal.run("ls", "b", "--limit", "1", "--unsorted", "--url", node.url())
                        .out());
    }

    @Test
    void a_large_bucket_is_not_sorted_and_ls_says_so() {
        node.answering(Reply.json(
                "{\"keys\":[" + "{\"key\":\"z\"},".repeat(999) + "{\"key\":\"a\"}],\"next\":\"/v1/kv/b?cursor=x\"}"));

        Terminal.Run run = Terminal.run("ls", "b", "--limit", "12000", "--url", node.url());

        assertEquals(("z\n".repeat(999) + "a\n").repeat(12), run.out());
        assertTrue(run.err().contains("not sorted, because there are more than 10,000"), run.err());
    }

    @Test
    void the_keys_before_a_failure_are_printed() {
        node.answering(asked -> asked.uri().endsWith("x")
                ? Reply.problem(400, "bad-parameter", "failed")
                : Reply.json("{\"keys\":[{\"key\":\"a\"}],\"next\":\"/v1/kv/b?cursor=x\"}"));

        assertEquals("a\n", Terminal.run("ls", "b", "--url", node.url()).out());
    }
}
