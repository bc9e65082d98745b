package dev.gramme.http.rest;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.api.Json;
import dev.gramme.http.RawHttp;
import dev.gramme.http.RawHttp.Answer;
import dev.gramme.http.RestNode;
import dev.gramme.http.ServedRoutes;
import dev.gramme.project.released.PublishedNames;
import dev.gramme.project.released.Release;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URL;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Generated clients depend on the document at {@code /q/openapi}, so it must match what the routes do. */
@QuarkusTest
class OpenApiTest {
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "PUT", "POST", "PATCH", "DELETE");

    /** The framework ignores a slash at the end, so the routes of a key serve this path too. */
    private static final String RECORDS = "/v1/kv/{bucket}/{key}/";

    @Inject
    RestNode node;

    @TestHTTPResource
    URL server;

    @BeforeEach
    void reset() {
        node.reset();
    }

    private JsonObject document() throws IOException {
        return Schemas.document(server);
    }

    @Test
    void the_document_has_every_route_and_no_other() throws Exception {
        TreeMap<String, Set<String>> documented = new TreeMap<>();
        document().getJsonObject("paths").forEach(path -> {
            Set<String> methods = documented.computeIfAbsent(path.getKey(), p -> new TreeSet<>());
            ((JsonObject) path.getValue())
                    .fieldNames().stream()
                            .map(name -> name.toUpperCase(Locale.ROOT))
                            .filter(METHODS::contains)
                            // Every GET route also answers HEAD. The document lists HEAD only where headers matter.
                            .filter(name -> !name.equals("HEAD"))
                            .forEach(methods::add);
        });
        assertEquals(Set.of("GET", "DELETE"), documented.remove(RECORDS));
        assertEquals(ServedRoutes.byPath(), documented);
    }

    @Test
    void the_document_still_has_every_name_type_and_default_of_the_previous_release() throws IOException {
        Set<String> released = PublishedNames.releasedDocument(Release.previous());
        released.removeAll(
                PublishedNames.ofDocument(Json.tree(document().toBuffer().getBytes())));
        assertEquals(Set.of(), released);
    }

    @Test
    void examples_match_their_schemas() throws IOException {
        assertTrue(new Schemas(document()).checkExamples() > 30);
    }

    @Test
    void a_method_that_is_not_in_the_document_is_a_405_that_names_those_that_are() throws IOException {
        JsonObject paths = document().getJsonObject("paths");
        // A write without a sort key is a 400 that says so.
        paths.remove(RECORDS);
        for (String path : paths.fieldNames()) {
            Set<String> allowed = new TreeSet<>(Set.of("OPTIONS"));
            for (String method : METHODS) {
                if (paths.getJsonObject(path).containsKey(method.toLowerCase(Locale.ROOT))) {
                    allowed.add(method);
                }
            }
            if (allowed.contains("GET")) {
                allowed.add("HEAD");
            }
            String target = path.replace("{partition}", "1").replaceAll("[{}]", "");
            String wrong = Stream.of("DELETE", "POST", "PUT")
                    .filter(method -> !allowed.contains(method))
                    .findFirst()
                    .orElseThrow();
            Answer answer = ask(wrong, target);
            assertEquals(405, answer.status(), target);
            assertEquals(
                    allowed, new TreeSet<>(Arrays.asList(answer.header("Allow").split(", "))), target);
        }
    }

    @Test
    void answers_match_the_status_headers_and_fields_of_the_document() throws IOException {
        Schemas schemas = new Schemas(document());
        String key = "/v1/kv/{bucket}/{key}";
        for (String[] headers : new String[][] {{"Gramme-Ttl: 60", "Content-Encoding: gzip"}, {"Gramme-Ttl: 60"}}) {
            schemas.check("put", key, ask("PUT", "/v1/kv/b/k", headers));
            for (String query : List.of("", "?resolve=latest")) {
                schemas.check("get", key, ask("GET", "/v1/kv/b/k" + query));
                schemas.check("head", key, ask("HEAD", "/v1/kv/b/k" + query));
            }
            schemas.check("patch", key, ask("PATCH", "/v1/kv/b/k", "Gramme-Ttl: 90"));
        }
        String tag = ask("GET", "/v1/kv/b/k").header("ETag");
        schemas.check("get", key, ask("GET", "/v1/kv/b/k", "If-None-Match: " + tag));
        schemas.check("get", key, ask("GET", "/v1/kv/b/k", "If-Match: \"other\""));
        schemas.check("get", "/v1/explain/{bucket}/{key}", ask("GET", "/v1/explain/b/k"));
        for (int i = 0; i < 2; i++) {
            schemas.check("delete", key, ask("DELETE", "/v1/kv/b/k"));
            schemas.check("get", key, ask("GET", "/v1/kv/b/k"));
            schemas.check("head", key, ask("HEAD", "/v1/kv/b/none"));
        }
        schemas.check("delete", key, ask("DELETE", "/v1/kv/b/none"));
        for (String query : List.of("", "?values=true&limit=1", "?parts=2")) {
            schemas.check("get", "/v1/kv/{bucket}", ask("GET", "/v1/kv/b" + query));
        }
        Answer begun = ask("DELETE", "/v1/kv/b?prefix=none");
        schemas.check("delete", "/v1/kv/{bucket}", begun);
        schemas.check("get", "/v1/deletes/{bucket}", ask("GET", "/v1/deletes/b"));
        for (String method : List.of("GET", "DELETE")) {
            schemas.check(
                    method.toLowerCase(Locale.ROOT),
                    "/v1/deletes/{bucket}/{id}",
                    ask(method, begun.header("Location")));
        }
        schemas.check("get", "/v1/buckets", ask("GET", "/v1/buckets"));
        schemas.check("post", "/v1/kv/{bucket}", ask("POST", "/v1/kv/b", "Gramme-Ttl: 60"));
        schemas.check("get", "/v1/buckets/{bucket}", ask("GET", "/v1/buckets/b"));
        schemas.check("post", "/v1/cluster/repair", ask("POST", "/v1/cluster/repair"));
        schemas.check("delete", "/v1/cluster/losses", ask("DELETE", "/v1/cluster/losses"));
        schemas.check("post", "/v1/cluster/erasure", ask("POST", "/v1/cluster/erasure"));
        schemas.check("get", "/v1/cluster/erasure", ask("GET", "/v1/cluster/erasure"));
        schemas.check("post", "/v1/cluster/scrub", ask("POST", "/v1/cluster/scrub"));
        for (String path : List.of(
                "members", "status", "ring", "load", "repair", "scrub", "losses", "history", "upkeep", "settings")) {
            schemas.check("get", "/v1/cluster/" + path, ask("GET", "/v1/cluster/" + path));
        }
        schemas.check("get", "/v1/cluster/doctor/probes", ask("GET", "/v1/cluster/doctor/probes"));
        schemas.check("get", "/v1/ring", ask("GET", "/v1/ring"));
        schemas.check("get", "/v1/ring/node", ask("GET", "/v1/ring/node"));
        schemas.check("get", "/v1/whoami", ask("GET", "/v1/whoami"));
        schemas.check("get", "/v1/audit", ask("GET", "/v1/audit"));
        schemas.check("get", "/v1/backup", ask("GET", "/v1/backup"));
        schemas.check("get", "/v1/backup/{partition}", ask("GET", "/v1/backup/1"));
        schemas.check("get", "/v1/backup/catalogue", ask("GET", "/v1/backup/catalogue"));
        schemas.check("get", "/v1/backup/pages", ask("GET", "/v1/backup/pages?page=1/root"));
    }

    @Test
    void json_values_of_any_type_match_the_document() throws IOException {
        for (String value : List.of("{\"a\":1}", "[1]", "7", "null")) {
            given().header("Gramme-Meta-a", "x")
                    .header("Gramme-Ttl", 60)
                    .body(value)
                    .post("/v1/kv/b")
                    .then()
                    .statusCode(201);
        }
        new Schemas(document()).check("get", "/v1/kv/{bucket}", ask("GET", "/v1/kv/b?values=json"));
    }

    @Test
    void answers_about_records_match_the_document() throws IOException {
        Schemas schemas = new Schemas(document());
        given().contentType("application/json")
                .body("{\"records\":true}")
                .put("/v1/buckets/b")
                .then()
                .statusCode(200);
        String record = RECORDS + "{sort}";
        schemas.check("put", record, ask("PUT", "/v1/kv/b/k/1", "Gramme-Ttl: 60"));
        schemas.check("put", record, ask("PUT", "/v1/kv/b/k/1", "Gramme-Ttl: 60"));
        schemas.check("get", record, ask("GET", "/v1/kv/b/k/1"));
        schemas.check("head", record, ask("HEAD", "/v1/kv/b/k/1"));
        schemas.check("patch", record, ask("PATCH", "/v1/kv/b/k/1", "Gramme-Ttl: 90"));
        schemas.check("get", "/v1/explain/{bucket}/{key}/{sort}", ask("GET", "/v1/explain/b/k/1"));
        schemas.check("get", RECORDS, ask("GET", "/v1/kv/b/k/?values=true&reverse=true&limit=1"));
        schemas.check("delete", record, ask("DELETE", "/v1/kv/b/k/1"));
        schemas.check("delete", RECORDS, ask("DELETE", "/v1/kv/b/k/?from=1&to=2"));
    }

    private Answer ask(String method, String target, String... headers) throws IOException {
        return RawHttp.ask(server, method, target, headers);
    }
}
