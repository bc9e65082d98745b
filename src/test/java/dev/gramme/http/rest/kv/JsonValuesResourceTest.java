package dev.gramme.http.rest.kv;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.RestNode;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The form {@code values=json} of listings and batches. */
@QuarkusTest
class JsonValuesResourceTest {
    private static final String STORED = "{\"z\":1.10,\n\"a\":12345678901234567890.123456789,\"tags\":[\"tea\"]}";
    private static final String SHOWN = "\"json\":" + STORED.replace("\n", "");

    @Inject
    RestNode node;

    private int writes;

    @BeforeEach
    void fill() {
        node.reset();
        given().contentType("application/json")
                .body("{\"records\":true,\"indexes\":{\"tag\":[\"/tags/~*\"]}}")
                .put("/v1/buckets/b")
                .then()
                .statusCode(200);
        for (String sort : List.of("1", "2", "3")) {
            Key key = Key.of("b", new FullName(Bytes.utf8("k"), Bytes.utf8(sort)), RestNode.PARTITIONS);
            put(key, STORED);
        }
    }

    private void put(Key key, String value) {
        Content content = Content.value(Bytes.utf8(value), "text/plain").withIdempotencyKey(Bytes.utf8("w" + ++writes));
        node.requests()
                .put(new PutCommand(key, CausalContext.EMPTY, 0, content, RequestOptions.DEFAULT))
                .await()
                .indefinitely();
    }

    private static Response get(String target, String accept) {
        return given().urlEncodingEnabled(false)
                .accept(accept)
                .get(target)
                .then()
                .statusCode(200)
                .extract()
                .response();
    }

    private static JsonObject page(String target) {
        return new JsonObject(get(target, "application/json").asString());
    }

    /** Follows the links, and returns a line for each key. */
    private static List<String> lines(String first) {
        List<String> lines = new ArrayList<>();
        for (String next = first; next != null; ) {
            Response page = get(next, "application/x-ndjson");
            lines.addAll(page.asString().lines().toList());
            String link = page.header("Link");
            next = link == null ? null : link.substring(1, link.indexOf('>'));
        }
        return lines;
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/kv/b?", "/v1/kv/b/k/?reverse=true&", "/v1/kv/b?index=tag&equals=tea&"})
    void every_page_has_the_values_as_they_are_stored(String listing) {
        // An index is updated in the background.
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(lines(listing + "limit=9")).hasSize(3));
        assertThat(lines(listing + "limit=1&values=json"))
                .hasSize(3)
                .allSatisfy(
                        line -> assertThat(line).contains(SHOWN, "\"context\"").doesNotContain("siblings"));
        assertThat(lines(listing + "limit=1&values=true"))
                .hasSize(3)
                .allSatisfy(line -> assertThat(line).contains("siblings").doesNotContain("\"json\""));
        assertThat(get(listing + "values=json", "application/json").asString()).contains(SHOWN);
    }

    @Test
    void the_parts_of_a_listing_keep_the_form() {
        assertThat(page("/v1/kv/b?values=json&parts=4").getJsonArray("parts").stream()
                        .flatMap(link -> lines((String) link).stream()))
                .hasSize(3)
                .allMatch(line -> line.contains(SHOWN));
    }

    @Test
    void a_json_value_comes_with_its_type_metadata_and_expiry() {
        given().contentType("application/json")
                .header("Gramme-Meta-a", "x")
                .header("Gramme-Ttl", 60)
                .body("null")
                .put("/v1/kv/c/k");

        assertThat(page("/v1/kv/c?values=json")
                        .getJsonArray("keys")
                        .getJsonObject(0)
                        .fieldNames())
                .containsExactly("key", "context", "contentType", "metadata", "expires", "json");
    }

    private void putOtherValues() {
        put(Key.of("c", "text"), "{\"a\":");
        put(Key.of("c", "siblings"), "1");
        put(Key.of("c", "siblings"), "2");
        given().body(new byte[] {-1, 0}).put("/v1/kv/c/binary").then().statusCode(204);
        given().header("Content-Encoding", "br")
                .body(new byte[] {'1'})
                .put("/v1/kv/c/encoded")
                .then()
                .statusCode(204);
    }

    @Test
    void other_values_are_listed_as_with_values_true() {
        putOtherValues();

        assertThat(lines("/v1/kv/c?values=json")).hasSize(4).isEqualTo(lines("/v1/kv/c?values=true"));
    }

    private static Response batch(String query, String body) {
        return given().contentType("application/json").body(body).post("/v1/batch" + query);
    }

    @Test
    void a_batch_has_json_values_as_they_are_stored() {
        String get = "{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"k\",\"sort\":\"1\",\"resolve\":\"latest\"}";

        assertThat(batch("?r=1&values=json", get + "\n" + get).asString().lines())
                .hasSize(2)
                .allSatisfy(line -> assertThat(line).contains(SHOWN).doesNotContain("\"text\""));
        assertThat(batch("?values=json", "[" + get + "]").asString()).contains(SHOWN);
        assertThat(batch("", get).asString()).contains("\"text\"").doesNotContain("\"json\"");
        assertThat(batch("?values=yes", get).statusCode()).isEqualTo(400);
    }

    @Test
    void other_values_of_a_batch_are_answered_as_without_the_parameter() {
        putOtherValues();
        JsonArray gets = new JsonArray();
        for (String key : List.of("text", "siblings", "binary", "encoded")) {
            gets.add(JsonObject.of("op", "get", "bucket", "c", "key", key));
        }

        assertThat(batch("?values=json", gets.encode()).asString())
                .contains("\"text\"", "\"base64\"", "\"siblings\":[", "\"contentEncoding\"")
                .isEqualTo(batch("", gets.encode()).asString());
    }
}
