package dev.gramme.http.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.RawHttp;
import dev.gramme.http.RawHttp.Answer;
import dev.gramme.http.RestNode;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import dev.gramme.runtime.security.NewKeyFile;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Sends each operation of the OpenAPI document to a real node, with each kind of key. The expectations follow the
 * manual, and must not be derived from {@link Routes}. {@code dynamodb.EveryOperationTest} does the same for that API.
 */
@QuarkusTest
class EveryRouteTest {
    /** Each has one permission on all buckets, except for the last, which has all but metrics on another bucket. */
    private static final List<String> KEYS = List.of("read", "write", "admin", "metrics", "elsewhere");

    private static final String PUBLIC = "GET /v1/ring/node";

    /** The keys that pass, and the methods and paths below /v1. Nobody passes where read and write are both needed. */
    private static final String EXPECTED = """
            read write admin metrics elsewhere | GET | ring ring/node whoami echo
            read | GET HEAD | kv/{bucket}/{key} kv/{bucket}/{key}/{sort}
            read | GET | kv/{bucket} kv/{bucket}/{key}/ changes/{bucket} deletes/{bucket} deletes/{bucket}/{id}
            read | GET | explain/{bucket}/{key} explain/{bucket}/{key}/{sort} buckets buckets/{bucket}
            write | PUT PATCH DELETE | kv/{bucket}/{key} kv/{bucket}/{key}/{sort}
            write | POST | kv/{bucket} batch transactions
            nobody | DELETE | kv/{bucket} kv/{bucket}/{key}/ deletes/{bucket}/{id}
            metrics admin | GET | cluster/status cluster/members cluster/ring cluster/doctor cluster/doctor/probes
            metrics admin | GET | cluster/load cluster/history cluster/upkeep cluster/top cluster/repair cluster/losses
            metrics admin | GET | cluster/scrub cluster/plan cluster/erasure
            admin | GET | cluster/doctor/bundle cluster/settings keys audit
            admin | GET | backup backup/{partition} backup/pages backup/catalogue
            admin | POST | cluster/repair cluster/scrub cluster/join cluster/leave cluster/replace cluster/remove
            admin | POST | cluster/evict cluster/weight cluster/zone cluster/replicas cluster/commit cluster/cancel
            admin | POST | cluster/raise-version cluster/hold-version
            admin | POST | backups/snapshots/{id} backups/keys backups/reports restore keys keys/{name}/rotate
            admin | PUT | buckets/{bucket} backups/keys
            admin | PATCH DELETE | keys/{name}
            admin | POST | cluster/erasure
            admin | DELETE | buckets/{bucket} cluster/losses cluster/scrub
            """;

    private static final List<String> PUBLIC_PREFIXES =
            List.of("/console/a", "/_static/lit-html/a", "/webjars/uplot/a", "/q/health/live", "/v1/ring/node");

    @Inject
    RestNode node;

    @TestHTTPResource
    URL server;

    @BeforeEach
    void secure() throws IOException {
        node.reset();
        try (RawHttp http = new RawHttp(server)) {
            assertThat(http.send("PUT", "/v1/buckets/bucket", "{\"records\":true}")
                            .status())
                    .isEqualTo(200);
        }
        for (Permission right : Permission.values()) {
            install(new Grant(right.text(), List.of(right), List.of(Grant.ALL)));
        }
        install(new Grant("elsewhere", List.of(Permission.READ, Permission.WRITE, Permission.ADMIN), List.of("other")));
    }

    private void install(Grant grant) {
        node.install(NewKeyFile.key(grant, secret(grant.name()), 0));
    }

    private static String secret(String name) {
        return "secret-of-" + name + "-" + "x".repeat(32);
    }

    private static String bearer(String name) {
        return "Authorization: Bearer " + secret(name);
    }

    /** Returns the keys that pass, by method and path. */
    private static Map<String, Set<String>> expected() {
        Map<String, Set<String>> passing = new TreeMap<>();
        EXPECTED.lines().map(line -> line.split(" \\| ")).forEach(row -> {
            for (String method : row[1].split(" ")) {
                for (String path : row[2].split(" ")) {
                    passing.put(method + " /v1/" + path, Set.of(row[0].split(" ")));
                }
            }
        });
        return passing;
    }

    @Test
    void every_documented_operation_has_an_expectation() throws IOException {
        JsonObject paths = new JsonObject(RawHttp.ask(server, "GET", "/q/openapi?format=json", bearer("read"))
                        .text())
                .getJsonObject("paths");
        List<String> documented = new ArrayList<>();
        for (String path : paths.fieldNames()) {
            paths.getJsonObject(path).fieldNames().stream()
                    .filter(Set.of("get", "head", "put", "post", "patch", "delete")::contains)
                    .forEach(method -> documented.add(method.toUpperCase(Locale.ROOT) + " " + path));
        }
        assertThat(expected().keySet()).containsExactlyInAnyOrderElementsOf(documented);
    }

    @Test
    void only_the_keys_with_the_permission_pass() throws IOException {
        SoftAssertions softly = new SoftAssertions();
        for (Map.Entry<String, Set<String>> each : expected().entrySet()) {
            String operation = each.getKey();
            int unknown = operation.equals(PUBLIC) ? 200 : 401;
            softly.assertThat(send(operation, pathOf(operation)).status())
                    .as(operation + " without a key")
                    .isEqualTo(unknown);
            softly.assertThat(
                            send(operation, pathOf(operation), bearer("wrong")).status())
                    .as(operation + " with a wrong key")
                    .isEqualTo(unknown);
            for (String key : KEYS) {
                Answer answer = send(operation, pathOf(operation), bearer(key));
                // A batch refuses its operations one by one.
                boolean isDenied = answer.status() == 403
                        || (operation.equals("POST /v1/batch") && answer.text().contains("right-missing"));
                softly.assertThat(isDenied)
                        .as("%s is denied to %s: %s", operation, key, answer.head())
                        .isEqualTo(!each.getValue().contains(key));
                softly.assertThat(answer.status())
                        .as("%s with %s", operation, key)
                        .isNotIn(401, 405);
            }
        }
        softly.assertAll();
    }

    /** {@link PublicPathsTest} tries many more spellings, for a few targets. */
    @Test
    void no_operation_is_reached_from_below_a_public_path() throws IOException {
        SoftAssertions softly = new SoftAssertions();
        int turn = 0;
        for (String operation : expected().keySet()) {
            for (String step : operation.equals(PUBLIC) ? List.<String>of() : List.of(";/..", "/..;", "%2F..")) {
                String prefix = PUBLIC_PREFIXES.get(turn++ % PUBLIC_PREFIXES.size());
                String path = prefix + step.repeat(prefix.split("/").length - 1) + pathOf(operation);
                softly.assertThat(send(operation, path).status())
                        .as(operation + " as " + path)
                        .isIn(400, 401, 404);
            }
        }
        softly.assertAll();
    }

    private static String pathOf(String operation) {
        if (operation.equals("DELETE /v1/buckets/{bucket}")) {
            return "/v1/buckets/unused";
        }
        return operation.split(" ")[1].replace("{partition}", "1").replaceAll("[{}]", "")
                + (operation.equals("DELETE /v1/kv/{bucket}/{key}/") ? "?all=true" : "");
    }

    private Answer send(String operation, String path, String... headers) throws IOException {
        String method = operation.split(" ")[0];
        String put = "[{\"op\":\"put\",\"bucket\":\"bucket\",\"key\":\"key\",\"text\":\"x\"}]";
        String body = switch (operation) {
            case "POST /v1/batch", "POST /v1/transactions" -> put;
            default -> method.startsWith("P") ? "{}" : "";
        };
        try (RawHttp http = new RawHttp(server)) {
            return http.send(method, path, body, headers);
        }
    }
}
