package dev.gramme.http.rest.batch;

import static dev.gramme.http.JsonField.field;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.RestNode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import io.restassured.response.ValidatableResponse;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class BatchResourceTest {
    @Inject
    RestNode node;

    @BeforeEach
    void reset() {
        node.reset();
    }

    private static ValidatableResponse send(String body) {
        return given().contentType("application/json")
                .body(body)
                .post("/v1/batch")
                .then();
    }

    private static List<JsonObject> run(JsonObject... operations) {
        Response response = send(new JsonArray(List.of(operations)).encode())
                .statusCode(200)
                .contentType("application/json")
                .extract()
                .response();
        return new JsonArray(response.asString())
                .stream().map(JsonObject.class::cast).toList();
    }

    private static JsonObject operation(String op, String key) {
        return new JsonObject().put("op", op).put("bucket", "b").put("key", key);
    }

    @Test
    void each_operation_has_the_answer_that_it_would_have_had_alone() {
        given().contentType("text/plain")
                .header("Gramme-Meta-a", "x")
                .body("old")
                .put("/v1/kv/b/there");
        List<JsonObject> answers = run(
                operation("put", "new").put("json", new JsonArray().add("tea")),
                operation("get", "there"),
                operation("get", "missing"),
                operation("put", "there").put("text", "v").put("ifNoneMatch", "*"),
                operation("put", "lost").put("txet", "v"));

        assertEquals(
                List.of(204, 200, 404, 412, 400),
                answers.stream().map(answer -> answer.getInteger("status")).toList());
        assertNotNull(answers.get(0).getString("context"));
        JsonObject read = answers.get(1);
        assertEquals("old", read.getString("text"));
        assertTrue(read.getString("contentType").startsWith("text/plain"));
        assertEquals("x", read.getJsonObject("metadata").getString("a"));
        String problem = answers.get(4).getJsonObject("problem").getString("detail");
        assertEquals("unknown field 'txet'", problem.split(";")[0]);
        given().get("/v1/kv/b/new").then().contentType("application/json").body(equalTo("[\"tea\"]"));
    }

    @Test
    void operations_on_one_key_run_in_their_order() {
        List<JsonObject> answers = run(
                operation("put", "k").put("text", "first"),
                operation("get", "k"),
                operation("delete", "k"),
                operation("get", "k"),
                operation("put", "k").put("text", "second").put("ifNoneMatch", "*"),
                operation("get", "k"));

        assertEquals("first", answers.get(1).getString("text"));
        assertEquals(404, answers.get(3).getInteger("status"));
        assertEquals("second", answers.get(5).getString("text"));
    }

    @Test
    void a_repeated_batch_with_an_idempotency_key_writes_nothing_twice() {
        String batch = new JsonArray()
                .add(operation("put", "k").put("text", "v"))
                .add(operation("put", "l").put("text", "v"))
                .encode();
        for (int i = 0; i < 2; i++) {
            given().header("Idempotency-Key", "batch-1")
                    .body(batch)
                    .post("/v1/batch")
                    .then()
                    .statusCode(200);
        }
        assertEquals(1, node.stored(Key.of("b", "k")).siblings().size());
        assertEquals(1, node.stored(Key.of("b", "l")).siblings().size());
    }

    @Test
    void lines_are_answered_by_lines() {
        Response response = send("\n" + operation("put", "k").put("base64", "/w==") + "\r\n\n" + operation("get", "k"))
                .statusCode(200)
                .contentType("application/x-ndjson")
                .extract()
                .response();
        List<String> lines = response.asString().lines().toList();
        assertEquals(2, lines.size());
        assertEquals("/w==", new JsonObject(lines.get(1)).getString("base64"));
    }

    @Test
    void a_key_of_any_bytes_comes_back_as_it_was_sent() {
        String name = Base64.getEncoder().encodeToString(new byte[] {0, (byte) 0xFF});
        JsonObject put = new JsonObject()
                .put("op", "put")
                .put("bucket", "b")
                .put("keyBase64", name)
                .put("text", "v");
        JsonObject answer = run(put).get(0);
        assertEquals(name, answer.getString("keyBase64"));
        assertNull(answer.getString("key"));
        assertEquals(
                1,
                node.stored(new Key("b", Bytes.of(new byte[] {0, (byte) 0xFF})))
                        .siblings()
                        .size());
    }

    @Test
    void broken_json_refuses_the_whole_batch_and_says_where() {
        send(operation("put", "k").put("text", "v") + "\n{oops")
                .statusCode(400)
                .body(field("detail", containsString("line 2 is not a JSON object")));
        send("[1]").statusCode(400).body(field("detail", containsString("operation 1 is not a JSON object")));
        send(" ").statusCode(400).body(field("detail", containsString("no operations")));
        assertEquals(0, node.stored(Key.of("b", "k")).siblings().size());
    }

    @Test
    void half_of_a_surrogate_pair_is_kept_in_json_and_refused_elsewhere() {
        String put = "{\"op\":\"put\",\"bucket\":\"b\",";
        send("[" + put + "\"key\":\"\\ud800\",\"text\":\"v\"},"
                        + put + "\"key\":\"k\",\"text\":\"\\ud800\"},"
                        + put + "\"key\":\"k\",\"json\":[\"\\ud800\"]}]")
                .body(field("status", contains(400, 400, 204)))
                .body("[0].problem.detail", containsString("key has a lone surrogate"));
        assertEquals(
                "[\"\\ud800\"]",
                node.stored(Key.of("b", "k"))
                        .siblings()
                        .getFirst()
                        .content()
                        .value()
                        .text()
                        .toLowerCase(Locale.ROOT));
    }

    @Test
    void too_many_operations_are_refused_at_once() {
        String batch = IntStream.rangeClosed(0, BatchResource.MAX_OPERATIONS)
                .mapToObj(i -> operation("get", "k" + i).encode())
                .collect(Collectors.joining("\n"));
        send(batch).statusCode(413).body(field("detail", containsString("at most 1000 are allowed")));
    }

    @Test
    void text_that_no_header_can_carry_is_refused_where_a_header_would_return_it() {
        JsonObject metadata = new JsonObject().put("note", "a\r\nSet-Cookie: b");
        JsonObject answer = run(operation("put", "k").put("text", "v").put("metadata", metadata))
                .get(0);
        assertEquals(400, answer.getInteger("status"));
    }

    @Test
    void a_put_may_name_the_end_of_its_value_and_a_coding() {
        String end =
                Instant.now().plusSeconds(100).truncatedTo(ChronoUnit.MILLIS).toString();
        run(operation("put", "k").put("text", "v").put("expires", end).put("contentEncoding", "gzip"));
        JsonObject read = run(operation("get", "k")).get(0);
        assertEquals(end, read.getString("expires"));
        assertEquals("gzip", read.getString("contentEncoding"));

        JsonObject put = operation("put", "l").put("text", "v");
        List<JsonObject> refused = run(
                put.copy().put("expires", "2020-01-01T00:00:00Z"),
                put.copy().put("expires", "tomorrow"),
                put.copy().put("expires", end).put("ttl", 7),
                operation("get", "l").put("expires", end),
                put.copy().put("resolve", "latest"));
        assertTrue(refused.stream().allMatch(answer -> answer.getInteger("status") == 400));
    }

    @Test
    void a_get_says_how_to_answer_siblings() {
        run(operation("put", "k").put("text", "one"), operation("put", "k").put("text", "two"));
        List<JsonObject> answers =
                run(operation("get", "k"), operation("get", "k").put("resolve", "latest"));
        assertEquals(2, answers.get(0).getJsonArray("siblings").size());
        assertEquals("two", answers.get(1).getString("text"));
    }

    @Test
    void a_large_batch_leaves_room_for_the_requests_of_others() throws Exception {
        // The server closes a connection after six silent seconds, so warm it up, and keep the batch short.
        run(operation("put", "k0").put("text", "v"));
        int size = BatchJob.AT_ONCE + 10;
        given().get("/v1/kv/b/other").then().statusCode(404);
        CompletableFuture<Void> puts = new CompletableFuture<>();
        node.requests().holdPuts(puts);
        String batch = IntStream.range(0, size)
                .mapToObj(i -> operation("put", "k" + i).put("text", "v").encode())
                .collect(Collectors.joining("\n"));
        CompletableFuture<Response> answer =
                CompletableFuture.supplyAsync(() -> given().body(batch).post("/v1/batch"));
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> node.requests().heldPuts() == BatchJob.AT_ONCE);

        given().get("/v1/kv/b/other").then().statusCode(404);

        assertEquals(BatchJob.AT_ONCE, node.requests().heldPuts());
        puts.complete(null);
        assertEquals(size, answer.get().asString().lines().count());
        assertEquals(size, node.keys());
    }
}
