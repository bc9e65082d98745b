package dev.gramme.http.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.RawHttp;
import dev.gramme.http.RestNode;
import dev.gramme.model.request.Actions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys reach the store byte for byte as the request line has them, however unusual they are. */
@QuarkusTest
class RawKeyTest {
    @Inject
    RestNode node;

    @TestHTTPResource
    URL server;

    @BeforeEach
    void reset() {
        node.reset();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a%2Fb", "%2F", "%2F%2F", "%2f..%2F", "%00", "%FF%FE", "%C3%A9", "%2E", "%2E%2E", "..", ".", "%2e.",
                        "a+b", "+",
                "%2B", "a%20b", "%25", "%252F", "a;b=c", ";", "%3Bx", "%3F", "%23", "~", "'", "a=b&c", "@:!$(),*",
                        "%0D%0A",
                "...", "..a", "-", "%7F", "\\", "a%5Cb", "\"<>^`{|}", "%F0%9F%98%80"
            })
    void any_bytes_can_be_a_key(String segment) throws IOException {
        Key key = new Key("b", decoded(segment));
        assertEquals(
                204,
                RawHttp.ask(server, "PUT", "/v1/kv/b/" + segment, "Content-Length: 0")
                        .status());
        assertEquals(1, node.stored(key).siblings().size(), () -> "nothing is stored under " + key);
        assertEquals(1, node.keys());
        assertEquals(
                200, RawHttp.ask(server, "GET", "/v1/kv/b/" + segment + "?r=1").status());
        assertEquals(key, node.requests().lastGet().key());
        assertEquals(1, node.requests().lastGet().options().r());
        RawHttp.Answer explained = RawHttp.ask(server, "GET", "/v1/explain/b/" + segment);
        assertEquals(200, explained.status());
        assertEquals(204, RawHttp.ask(server, "DELETE", "/v1/kv/b/" + segment).status());
        assertEquals(404, RawHttp.ask(server, "GET", "/v1/kv/b/" + segment).status());
    }

    private static Bytes decoded(String segment) {
        byte[] bytes = new byte[segment.length()];
        int size = 0;
        for (int i = 0; i < segment.length(); i++) {
            boolean escaped = segment.charAt(i) == '%';
            bytes[size++] =
                    (byte) (escaped ? Integer.parseInt(segment.substring(i + 1, i + 3), 16) : segment.charAt(i));
            i += escaped ? 2 : 0;
        }
        return Bytes.of(java.util.Arrays.copyOf(bytes, size));
    }

    @Test
    void two_encodings_of_a_key_name_the_same_key() throws IOException {
        RawHttp.ask(server, "PUT", "/v1/kv/b/a%2db", "Content-Length: 0");
        assertEquals(200, RawHttp.ask(server, "GET", "/v1/kv/b/a-b").status());
    }

    @Test
    void the_absolute_form_names_the_same_key() throws IOException {
        RawHttp.ask(server, "PUT", "http://gramme/v1/kv/b/k%2F", "Content-Length: 0");
        assertEquals("k/", node.requests().lastPut().key().name().text());
    }

    @Test
    void bytes_without_percent_encoding_are_kept() throws IOException {
        RawHttp.ask(server, "PUT", "/v1/kv/b/\u00C3\u00A9", "Content-Length: 0");
        assertEquals(Bytes.utf8("é"), node.requests().lastPut().key().name());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/b", "a/", "/", "//", "a/../b", "../c/k", "%", "%2", "%G0", "a%", "%%", ""})
    void a_key_that_is_not_one_segment_is_a_400(String segment) throws IOException {
        RawHttp.Answer answer = RawHttp.ask(server, "PUT", "/v1/kv/b/" + segment, "Content-Length: 0");
        assertEquals(400, answer.status(), answer::text);
        assertTrue(answer.isProblem("bad-key"), answer::text);
        assertEquals(0, node.keys());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/buckets/%G0", "/v1/cluster/%", "/%", "/<>", "/v1/echo/../echo/%2", "*", "x"})
    void a_path_that_cannot_be_decoded_is_answered_with_a_problem(String target) throws IOException {
        RawHttp.Answer answer = RawHttp.ask(server, "GET", target);
        assertTrue(answer.status() == 400 || answer.status() == 404, answer::head);
        assertTrue(answer.text().contains("urn:gramme:problem:"), answer::head);
    }

    /** Netty refuses the request line, so no route sees it. */
    @Test
    void a_control_character_in_the_path_is_a_400() throws IOException {
        assertEquals(400, RawHttp.ask(server, "GET", "/\u0001").status());
    }

    @ParameterizedTest
    @ValueSource(strings = {"b%2Fc", "b%20", "..", ".", "%2E%2E", "b;c", "b~", "b+", "é"})
    void a_bucket_name_with_other_characters_is_a_400(String bucket) throws IOException {
        RawHttp.Answer answer = RawHttp.ask(server, "GET", "/v1/kv/" + bucket + "/k");
        assertEquals(400, answer.status(), answer::text);
        assertTrue(answer.isProblem("bad-bucket"), answer::text);
    }

    @Test
    void a_bucket_may_have_64_characters_and_no_more() throws IOException {
        String longest = "b".repeat(64);
        assertEquals(404, RawHttp.ask(server, "GET", "/v1/kv/" + longest + "/k").status());
        assertEquals(
                400, RawHttp.ask(server, "GET", "/v1/kv/b" + longest + "/k").status());
    }

    @Test
    void a_key_may_have_1024_decoded_bytes_and_no_more() throws IOException {
        String longest = "%FF".repeat(1024);
        assertEquals(404, RawHttp.ask(server, "GET", "/v1/kv/b/" + longest).status());
        RawHttp.Answer answer = RawHttp.ask(server, "PUT", "/v1/kv/b/" + longest + "x", "Content-Length: 0");
        assertEquals(414, answer.status());
        assertTrue(answer.isProblem("key-too-long"), answer::text);
        assertEquals(0, node.keys());
    }

    @Test
    void a_request_line_that_is_much_too_long_is_a_414() throws IOException {
        assertEquals(
                414,
                RawHttp.ask(server, "GET", "/v1/kv/b/" + "x".repeat(20_000)).status());
    }

    @Test
    void escapes_before_the_bucket_are_not_served() throws IOException {
        RawHttp.Answer answer = RawHttp.ask(server, "GET", "/v1/%6Bv/b/k");
        assertEquals(404, answer.status());
        assertTrue(answer.isProblem("no-such-resource"), answer::text);
    }

    @Test
    void a_value_without_a_content_type_is_an_octet_stream() throws IOException {
        RawHttp.ask(server, "PUT", "/v1/kv/b/k", "Content-Length: 0");
        assertEquals(
                "application/octet-stream",
                Actions.contentOf(node.requests().lastPut()).contentType());
    }

    @Test
    void a_malformed_content_type_is_kept() throws IOException {
        RawHttp.ask(server, "PUT", "/v1/kv/b/k", "Content-Length: 0", "Content-Type: what;;is=\u00E9this");
        RawHttp.Answer answer = RawHttp.ask(server, "GET", "/v1/kv/b/k");
        assertEquals(200, answer.status());
        assertTrue(answer.head().contains("Content-Type: what;;is=\u00E9this\r\n"), answer.head());
    }

    @Test
    void an_idempotency_key_is_kept_byte_for_byte() throws IOException {
        RawHttp.ask(server, "PUT", "/v1/kv/b/k", "Content-Length: 0", "Idempotency-Key: \u00E9 x");
        assertEquals(
                Bytes.of("\u00E9 x".getBytes(StandardCharsets.ISO_8859_1)),
                node.requests().lastPut().action().idempotencyKey());
    }
}
