package dev.gramme.http.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.RawHttp;
import dev.gramme.http.RestNode;
import dev.gramme.model.request.Actions;
import dev.gramme.model.ring.Key;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URL;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bodies that are too large, too short, too slow, or in pieces. */
@QuarkusTest
class BodyTest {
    private static final int MAX = 1024 * 1024;

    @Inject
    RestNode node;

    @Inject
    MeterRegistry registry;

    @TestHTTPResource
    URL server;

    @BeforeEach
    void reset() {
        node.reset();
    }

    @Test
    void a_value_over_the_limit_is_a_413_and_the_connection_stays_usable() throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            assertEquals(204, http.send("PUT", "/v1/kv/b/k", "x".repeat(MAX)).status());
            assertEquals(
                    MAX, Actions.contentOf(node.requests().lastPut()).value().size());
            RawHttp.Answer refused = http.send("PUT", "/v1/kv/b/large", "x".repeat(MAX + 1));
            assertEquals(413, refused.status());
            assertTrue(refused.isProblem("value-too-large"), refused::text);
            assertEquals(200, http.send("GET", "/v1/kv/b/k", "").status());
            assertEquals(1, node.keys());
        }
    }

    @Test
    void a_client_that_waits_for_100_continue_gets_a_413_before_it_sends_the_body() throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            RawHttp.Answer answer =
                    http.send("PUT", "/v1/kv/b/k", "", "Expect: 100-continue", "Content-Length: 99999999");
            assertEquals(413, answer.status());
        }
    }

    @Test
    void a_client_that_waits_for_100_continue_receives_it() throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            assertEquals(
                    100,
                    http.send("PUT", "/v1/kv/b/k", "", "Expect: 100-continue", "Content-Length: 2")
                            .status());
            http.write("ok");
            assertEquals(204, http.read().status());
        }
    }

    @Test
    void an_invalid_request_is_refused_before_its_body_is_sent() throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            RawHttp.Answer answer = http.send("PUT", "/v1/kv/b/k?w=9", "", "Content-Length: 100");
            assertEquals(400, answer.status());
            assertTrue(answer.isProblem("bad-parameter"), answer::text);
        }
    }

    @Test
    void a_chunked_body_has_the_same_size_limit() throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            http.write("PUT /v1/kv/b/k HTTP/1.1\r\n"
                    + "Host: x\r\n"
                    + "Transfer-Encoding: chunked\r\n\r\n"
                    + "3\r\n"
                    + "abc\r\n"
                    + "2\r\n"
                    + "de\r\n"
                    + "0\r\n\r\n");
            assertEquals(204, http.read().status());
            assertEquals(
                    "abcde",
                    Actions.contentOf(node.requests().lastPut()).value().text());
            http.write("PUT /v1/kv/b/k HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
            String piece = "10000\r\n" + "y".repeat(0x10000) + "\r\n";
            for (int i = 0; i < 17; i++) {
                http.write(piece);
            }
            http.write("0\r\n\r\n");
            assertEquals(413, http.read().status());
            assertEquals(200, http.send("GET", "/v1/kv/b/k", "").status());
        }
        assertEquals(
                "abcde",
                node.stored(Key.of("b", "k"))
                        .siblings()
                        .get(0)
                        .content()
                        .value()
                        .text());
    }

    @Test
    void a_body_shorter_than_its_length_writes_nothing() throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            http.write("PUT /v1/kv/b/k HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\nshort");
            http.stopSending();
            assertTrue(http.isClosedByServer());
        }
        assertEquals(0, node.keys());
    }

    @Test
    @Tag("slow")
    void a_client_that_stalls_in_its_body_is_disconnected_by_the_idle_timeout() throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            http.write("PUT /v1/kv/b/k HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\nshort");
            assertTrue(http.isClosedByServer());
        }
        assertEquals(0, node.keys());
    }

    @Test
    @Tag("slow")
    void a_client_that_stalls_in_its_headers_is_disconnected_by_the_idle_timeout() throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            http.write("PUT /v1/kv/b/k HTTP/1.1\r\nHost:");
            assertTrue(http.isClosedByServer());
        }
    }

    @Test
    void an_unexpected_body_is_read_and_discarded() throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            assertEquals(404, http.send("GET", "/v1/kv/b/k", "what for?").status());
            assertEquals(404, http.send("GET", "/v1/kv/b/k", "").status());
            assertEquals(405, http.send("POST", "/v1/kv/b/k", "x").status());
            assertEquals(
                    400, http.send("PUT", "/v1/kv/b/a/b", "x".repeat(100_000)).status());
            assertEquals(404, http.send("GET", "/v1/kv/b/k", "").status());
        }
    }

    @Test
    void a_request_ends_when_its_client_disconnects() throws IOException {
        Timer ended = registry.get("gramme.request").tag("operation", "put").timer();
        long before = ended.count();
        node.requests().holdPuts(new CompletableFuture<>());
        try (RawHttp http = new RawHttp(server)) {
            http.write("PUT /v1/kv/b/k HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\nv");
            Awaitility.await().until(() -> node.requests().heldPuts() == 1);
        }
        Awaitility.await().until(() -> ended.count() > before);
    }

    @Test
    void pipelined_requests_are_answered_in_order() throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            http.write("PUT /v1/kv/b/k HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\nv"
                    + "GET /v1/kv/b/k HTTP/1.1\r\nHost: x\r\n\r\n");
            assertEquals(204, http.read().status());
            assertEquals("v", http.read().text());
        }
    }

    @Test
    void values_are_not_compressed() throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            http.send("PUT", "/v1/kv/b/k", "x".repeat(5_000), "Content-Type: text/plain");
            RawHttp.Answer answer = http.send("GET", "/v1/kv/b/k", "", "Accept-Encoding: gzip, br");
            assertEquals(5_000, answer.body().length);
            assertFalse(answer.head().toLowerCase(Locale.ROOT).contains("content-encoding"));
        }
    }

    @Test
    void no_route_lets_a_stored_page_run_in_the_origin_of_the_node() throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            String tag = http.send("PUT", "/v1/kv/b/k", "<p>", "Content-Type: text/html")
                    .header("ETag");
            assertSandboxed(200, http.send("GET", "/v1/kv/b/k", ""));
            assertSandboxed(200, http.send("HEAD", "/v1/kv/b/k", ""));
            assertSandboxed(304, http.send("GET", "/v1/kv/b/k", "", "If-None-Match: " + tag));
            http.send("PUT", "/v1/kv/b/k", "<svg/>", "Content-Type: image/svg+xml");
            assertSandboxed(300, http.send("GET", "/v1/kv/b/k", "", "Accept: multipart/mixed"));
            for (String path : List.of("/v1/kv/b/k?resolve=latest", "/v1/kv/b?values=true", "/v1/explain/b/k")) {
                assertSandboxed(200, http.send("GET", path, ""));
            }
            assertSandboxed(200, http.send("POST", "/v1/batch", "{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"k\"}"));
        }
    }

    private static void assertSandboxed(int status, RawHttp.Answer answer) {
        assertEquals(status, answer.status(), answer::text);
        assertEquals("sandbox", answer.header("Content-Security-Policy"));
        assertEquals("nosniff", answer.header("X-Content-Type-Options"));
    }

    @Test
    void a_url_or_headers_over_the_limit_get_a_problem() throws IOException {
        assertTrue(RawHttp.ask(server, "GET", "/v1/kv/b/" + "k".repeat(16_000)).isProblem("key-too-long"));
        assertTrue(RawHttp.ask(server, "GET", "/v1/kv/b/" + "k".repeat(16_384)).isProblem("url-too-long"));
        try (RawHttp http = new RawHttp(server)) {
            assertEquals(
                    404,
                    http.send("GET", "/v1/kv/b/k", "", "X: " + "x".repeat(32_000))
                            .status());
            assertTrue(http.send("GET", "/v1/kv/b/k", "", "X: " + "x".repeat(32_768))
                    .isProblem("headers-too-large"));
        }
    }

    @Test
    void json_beyond_the_limits_of_the_parser_is_not_called_invalid() throws IOException {
        String deep = "{\"json\":" + "[".repeat(1_001) + "]".repeat(1_001) + "}";
        try (RawHttp http = new RawHttp(server)) {
            assertThat(http.send("POST", "/v1/batch", "[{}," + deep + "]").text())
                    .contains("operation 2 is nested more than 1000 levels deep");
            assertThat(http.send("POST", "/v1/batch", "{\"json\":" + "1".repeat(1_001) + "}")
                            .text())
                    .contains("line 1 has a number of more than 1000 digits");
            assertThat(http.send("PUT", "/v1/buckets/b", "{\"" + "n".repeat(60_000) + "\":1}")
                            .text())
                    .contains("the body has a field name of more than 50000");
        }
    }
}
