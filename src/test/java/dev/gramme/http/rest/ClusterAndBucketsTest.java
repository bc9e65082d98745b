package dev.gramme.http.rest;

import static dev.gramme.http.JsonField.field;
import static io.restassured.RestAssured.config;
import static io.restassured.RestAssured.given;
import static io.restassured.config.DecoderConfig.decoderConfig;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasKey;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.matchesPattern;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.hamcrest.Matchers.startsWith;

import dev.gramme.http.RestNode;
import dev.gramme.model.ring.Liveness;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class ClusterAndBucketsTest {
    @Inject
    RestNode node;

    @BeforeEach
    void reset() {
        node.resetWithReplicas(3);
    }

    @Test
    void a_bucket_without_properties_has_the_defaults() {
        given().get("/v1/buckets/b")
                .then()
                .statusCode(200)
                .contentType("application/json")
                .body(field("bucket", equalTo("b")))
                .body(field("conflictPolicy", equalTo("siblings")))
                .body(field("n", equalTo(3)))
                .body(field("r", equalTo(2)))
                .body(field("w", equalTo(2)));
    }

    @Test
    void setting_some_properties_keeps_the_others() {
        given().contentType("application/json")
                .body("{\"conflictPolicy\":\"last-write-wins\",\"w\":3}")
                .put("/v1/buckets/b")
                .then()
                .statusCode(200)
                .body(field("conflictPolicy", equalTo("last-write-wins")))
                .body(field("r", equalTo(2)))
                .body(field("w", equalTo(3)));
        given().contentType("application/json")
                .body("{\"r\":1}")
                .put("/v1/buckets/b")
                .then()
                .statusCode(200);
        given().get("/v1/buckets/b")
                .then()
                .body(field("conflictPolicy", equalTo("last-write-wins")))
                .body(field("r", equalTo(1)));
    }

    @Test
    void quorums_are_defaults_until_they_are_chosen_and_after_a_reset() {
        String read = setBucket("{\"ttlSeconds\":9}").extract().asString();
        setBucket(read).body(field("chosenQuorums", equalTo(null)));
        setBucket(read.replace("\"w\":2", "\"w\":3")).body(field("chosenQuorums", equalTo(List.of("w"))));
        setBucket("{\"r\":2}").body(field("chosenQuorums", equalTo(List.of("r", "w"))));
        setBucket("{\"w\":0}")
                .body(field("chosenQuorums", equalTo(List.of("r"))))
                .body(field("w", equalTo(2)));
    }

    @Test
    void the_answer_names_the_indexes_that_a_change_has_dropped() {
        setBucket("{\"indexes\":{\"city\":[\"/city\"],\"due\":[\"/due\"]}}")
                .body(field("droppedIndexes", equalTo(null)));
        setBucket("{\"r\":1}").body(field("droppedIndexes", equalTo(null)));
        String answer = setBucket("{\"indexes\":{\"city\":[\"/town\"]}}")
                .body(field("droppedIndexes", equalTo(List.of("due"))))
                .extract()
                .asString();
        setBucket(answer).body(field("droppedIndexes", equalTo(null)));
        setBucket("{\"indexes\":null}").body(field("droppedIndexes", equalTo(List.of("city"))));
    }

    private static ValidatableResponse setBucket(String json) {
        return given().contentType("application/json")
                .body(json)
                .put("/v1/buckets/b")
                .then()
                .statusCode(200);
    }

    @Test
    void a_bucket_can_merge_its_documents() {
        given().contentType("application/json")
                .body("{\"conflictPolicy\":\"merge\"}")
                .put("/v1/buckets/b")
                .then()
                .statusCode(200)
                .body(field("conflictPolicy", equalTo("merge")));
        given().get("/v1/buckets/b")
                .then()
                .body(field("conflictPolicy", equalTo("merge")))
                .body(field("resolve", equalTo("siblings")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{",
                "[]",
                "\"r\"",
                "7",
                "",
                "null",
                "{\"r\":-1}",
                "{\"r\":4}",
                "{\"r\":\"2\"}",
                "{\"w\":2.5}",
                "{\"w\":null}",
                "{\"conflictPolicy\":\"vote\"}",
                "{\"conflictPolicy\":1}",
                "{\"conflictPolicy\":\"MERGE\"}",
                "{\"conflictPolicy\":\"last_write_wins\"}",
                "{\"q\":1}",
                "{\"r\":99999999999}"
            })
    void invalid_properties_are_a_400(String body) {
        given().contentType("application/json")
                .body(body)
                .put("/v1/buckets/b")
                .then()
                .statusCode(400)
                .contentType("application/problem+json")
                .body(field("type", equalTo("urn:gramme:problem:bad-body")));
        given().get("/v1/buckets/b").then().body(field("r", equalTo(2)));
    }

    @Test
    void properties_of_another_type_are_a_415_too_many_a_413_and_an_invalid_name_a_400() {
        given().contentType("text/xml")
                .body("<r/>")
                .put("/v1/buckets/b")
                .then()
                .statusCode(415)
                .contentType("application/problem+json");
        given().contentType("application/json")
                .body(" ".repeat(70_000))
                .put("/v1/buckets/b")
                .then()
                .statusCode(413);
        given().get("/v1/buckets/b~")
                .then()
                .statusCode(400)
                .body(field("type", equalTo("urn:gramme:problem:bad-bucket")));
    }

    /** Else all but one of the background deletes would be lost. */
    @ParameterizedTest
    @ValueSource(strings = {"last-write-wins", "merge"})
    void the_bucket_of_background_deletes_keeps_siblings(String policy) {
        given().contentType("application/json")
                .body("{\"conflictPolicy\":\"" + policy + "\"}")
                .put("/v1/buckets/gramme-deletes")
                .then()
                .statusCode(400);
    }

    @Test
    void members_and_their_liveness_are_shown() {
        node.liveness("n3", Liveness.DOWN);
        given().get("/v1/cluster/members")
                .then()
                .statusCode(200)
                .body(field("cluster", equalTo("test")))
                .body(field("seenBy", equalTo("n1")))
                .body(field("members.id", contains("n1", "n2", "n3", "n4")))
                .body(field("members.liveness", contains("up", "up", "down", "up")))
                .body(field("members[0].hints", equalTo(0)));
    }

    @Test
    void the_ring_names_the_owners_of_each_partition() {
        given().get("/v1/cluster/ring")
                .then()
                .statusCode(200)
                .body(field("partitions", equalTo(16)))
                .body(field("replicas", equalTo(3)))
                .body(field("owners", hasSize(16)))
                .body(field("owners[0]", hasSize(3)));
    }

    @Test
    void the_load_counts_requests_by_their_time_and_says_which_nodes_do_not_answer() {
        given().get("/v1/cluster/load")
                .then()
                .statusCode(200)
                .body(field("nodes.node", contains("n1", "n2", "n3", "n4")))
                .body(field("nodes[0].report.requests[0].upToMillis", equalTo(0.5)))
                .body(field("nodes[0].report.requests[0].count", equalTo(9)))
                .body(field("nodes[0].report.allRequests", equalTo(10)))
                .body(field("nodes[0].report", not(hasKey("backgroundBytesPerSecond"))))
                .body(field("nodes[1]", not(hasKey("report"))));
    }

    @Test
    void only_a_browser_is_led_from_the_root_to_the_console() {
        String browser = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8";
        // Java's HttpURLConnection sends this by default.
        String library = "text/html, image/gif, image/jpeg, */*; q=0.2";

        given().redirects()
                .follow(false)
                .header("Accept", browser)
                .get("/")
                .then()
                .statusCode(302)
                .header("Location", "console/");
        given().redirects()
                .follow(false)
                .header("Accept", library)
                .get("/")
                .then()
                .header("Location", nullValue());
    }

    @Test
    void the_console_is_a_page_that_loads_nothing_from_elsewhere() {
        given().redirects().follow(false).get("/console").then().statusCode(308).header("Location", "console/");
        given().get("/console/")
                .then()
                .statusCode(200)
                .contentType("text/html")
                .header("Cache-Control", "no-cache")
                .header("Content-Encoding", "gzip")
                .header("Content-Security-Policy", startsWith("default-src 'none'; script-src 'self';"));
        for (String file : List.of("/console/app.js", "/_static/lit-html/3.3.3/lit-html.js", "/console/none.js")) {
            given().get(file).then().statusCode(file.contains("none") ? 404 : 200);
        }
        String tag = given().get("/console/app.js").header("ETag");
        given().header("If-None-Match", tag).get("/console/app.js").then().statusCode(304);
        // Somebody who looks at the files without a browser gets them as they are.
        given().config(config().decoderConfig(decoderConfig().noContentDecoders()))
                .get("/console/app.js")
                .then()
                .statusCode(200)
                .contentType("text/javascript")
                .header("Content-Encoding", nullValue());
    }

    @Test
    void explain_says_where_a_key_belongs_and_what_each_replica_holds() {
        node.requests().explainAsDown("n2");
        given().body("four").put("/v1/kv/b/k?w=1");
        given().get("/v1/explain/b/k")
                .then()
                .statusCode(200)
                .body(field("key", equalTo("k")))
                .body(field("token", matchesPattern("[0-9a-f]{32}")))
                .body(field("replicas", hasSize(2)))
                .body("replicas.find { it.node == 'n1' }.siblings[0].bytes", equalTo(4))
                .body("replicas.find { it.node == 'n2' }.answer", equalTo("down"))
                .body("replicas.find { it.node == 'n2' }", not(hasKey("siblings")))
                .body(field("merged.siblings", hasSize(1)));
    }

    @Test
    void echo_answers_as_many_bytes_as_requested() {
        given().get("/v1/echo").then().statusCode(200).header("Content-Length", "1024");
        given().get("/v1/echo?bytes=7").then().statusCode(200).body(equalTo("eeeeeee"));
        given().get("/v1/echo?bytes=0").then().statusCode(200).body(equalTo(""));
        given().get("/v1/echo?bytes=1048577").then().statusCode(400);
        given().get("/v1/echo?size=3").then().statusCode(400).header("ETag", nullValue());
    }
}
