package dev.gramme.http.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.RawHttp;
import dev.gramme.http.RawHttp.Answer;
import dev.gramme.http.RestNode;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import dev.gramme.runtime.security.NewKeyFile;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URL;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An access key for the keys that begin with {@code alice-} in one bucket, and for all of another bucket. */
@QuarkusTest
class KeyPrefixTest {
    private static final String ALLOWED = "only for keys that begin with alice-";

    @Inject
    RestNode node;

    @TestHTTPResource
    URL server;

    @BeforeEach
    void fill() throws IOException {
        node.reset();
        node.install(NewKeyFile.key(Grant.everything("admin"), secret("admin"), 0));
        JsonObject key = new JsonObject()
                .put("name", "alice")
                .put("rights", List.of("read", "write"))
                .put("buckets", List.of("carts/alice-*", "orders", "names/Zo%C3%AB%FF*"));
        Answer made = ask("admin", "POST", "/v1/keys", key.encode());
        assertEquals(201, made.status(), made.text());
        assertEquals(
                List.of("carts/alice-*", "orders", "names/Zo%C3%AB%FF*"),
                new JsonObject(made.text()).getJsonArray("buckets").getList());
        alice = new JsonObject(made.text()).getString("secret");
        for (String name : List.of("alice-1", "alice-2", "alice", "bob-1")) {
            assertEquals(204, ask("admin", "PUT", "/v1/kv/carts/" + name, "v").status());
        }
    }

    private String alice = "";

    private static String secret(String name) {
        return "secret-of-" + name + "-" + "x".repeat(32);
    }

    private Answer ask(String name, String method, String path, String body, String... headers) throws IOException {
        String[] all = new String[headers.length + 1];
        System.arraycopy(headers, 0, all, 0, headers.length);
        all[headers.length] = "Authorization: Bearer " + (name.equals("alice") ? alice : secret(name));
        try (RawHttp http = new RawHttp(server)) {
            return http.send(method, path, body, all);
        }
    }

    private void assertAllowed(int status, String method, String path) throws IOException {
        Answer answer = ask("alice", method, path, "");
        assertEquals(status, answer.status(), method + " " + path + ": " + answer.text());
    }

    private void assertRefused(String method, String path) throws IOException {
        Answer answer = ask("alice", method, path, "");
        assertEquals(403, answer.status(), method + " " + path + ": " + answer.text());
        assertTrue(answer.text().contains(ALLOWED), answer.text());
    }

    @Test
    void it_reads_and_writes_only_keys_that_begin_so() throws IOException {
        assertAllowed(200, "GET", "/v1/kv/carts/alice-1");
        assertAllowed(200, "GET", "/v1/kv/carts/%61lice%2D1");
        assertAllowed(204, "PUT", "/v1/kv/carts/alice-3");
        assertAllowed(204, "DELETE", "/v1/kv/carts/alice-3");
        assertAllowed(200, "GET", "/v1/explain/carts/alice-1");
        assertAllowed(204, "PUT", "/v1/kv/orders/bob-1");
        assertAllowed(204, "PUT", "/v1/kv/names/Zo%C3%AB%FF1");
        for (String name : List.of("bob-1", "alice", "Alice-1", "%00alice-1", "%2E%2E")) {
            for (String method : List.of("GET", "HEAD", "PUT", "PATCH", "DELETE")) {
                if (!method.equals("HEAD")) {
                    assertRefused(method, "/v1/kv/carts/" + name);
                }
            }
            assertRefused("GET", "/v1/explain/carts/" + name);
        }
        assertEquals(403, ask("alice", "PUT", "/v1/kv/names/Zo%C3%AB", "v").status());
        assertEquals(403, ask("alice", "GET", "/v1/kv/others/alice-1", "").status());
    }

    @Test
    void the_node_gives_no_name_to_its_values_in_the_limited_bucket() throws IOException {
        assertRefused("POST", "/v1/kv/carts");
        assertAllowed(201, "POST", "/v1/kv/orders");
    }

    @Test
    void a_listing_within_the_prefix_works_and_a_wider_one_names_it() throws IOException {
        JsonArray listed = new JsonObject(
                        ask("alice", "GET", "/v1/kv/carts?prefix=alice-", "").text())
                .getJsonArray("keys");
        assertEquals(2, listed.size());
        assertAllowed(200, "GET", "/v1/kv/carts?prefix=alice-1&values=true");
        assertAllowed(200, "GET", "/v1/kv/carts?prefix=alice-&parts=4");
        for (String query : List.of("", "?prefix=", "?prefix=alice", "?from=alice-", "?parts=4", "?prefix=bob-")) {
            assertRefused("GET", "/v1/kv/carts" + query);
        }
        assertEquals(403, ask("alice", "GET", "/v1/buckets", "").status());
        assertAllowed(200, "GET", "/v1/buckets/carts");
    }

    @Test
    void the_cursor_of_somebody_else_does_not_widen_a_listing() throws IOException {
        String next =
                new JsonObject(ask("admin", "GET", "/v1/kv/carts?limit=1", "").text()).getString("next");
        assertRefused("GET", next);
        String own = new JsonObject(ask("alice", "GET", "/v1/kv/carts?prefix=alice-&limit=1", "")
                        .text())
                .getString("next");
        assertAllowed(200, "GET", own);
    }

    @Test
    void each_operation_of_a_batch_is_checked() throws IOException {
        JsonArray operations = new JsonArray();
        for (String name : List.of("alice-1", "bob-1")) {
            for (String op : List.of("get", "delete")) {
                operations.add(
                        new JsonObject().put("op", op).put("bucket", "carts").put("key", name));
            }
        }
        Answer answer = ask("alice", "POST", "/v1/batch", operations.encode(), "Content-Type: application/json");
        List<Integer> statuses = new JsonArray(answer.text())
                .stream().map(each -> ((JsonObject) each).getInteger("status")).toList();
        assertEquals(List.of(200, 204, 403, 403), statuses);
        assertTrue(answer.text().contains(ALLOWED), answer.text());
    }

    @Test
    void the_first_part_of_a_record_decides() throws IOException {
        node.set(node.real().buckets().properties("carts").withRecords());
        assertAllowed(204, "PUT", "/v1/kv/carts/alice-1/bob-1");
        assertAllowed(200, "GET", "/v1/kv/carts/alice-1/?reverse=true");
        assertAllowed(202, "DELETE", "/v1/kv/carts/alice-1/?all=true");
        assertRefused("PUT", "/v1/kv/carts/bob-1/alice-1");
        assertRefused("GET", "/v1/kv/carts/bob-1/?prefix=alice-");
        assertRefused("GET", "/v1/explain/carts/bob-1/alice-1");
        assertRefused("DELETE", "/v1/kv/carts/bob-1/?prefix=alice-");
    }

    @Test
    void background_deletes_stay_within_the_prefix() throws IOException {
        assertRefused("DELETE", "/v1/kv/carts?all=true");
        assertRefused("DELETE", "/v1/kv/carts?prefix=ali");
        String other = link(ask("admin", "DELETE", "/v1/kv/carts?prefix=bob-", ""));
        String own = link(ask("alice", "DELETE", "/v1/kv/carts?prefix=alice-1", ""));
        assertAllowed(200, "GET", own);
        assertAllowed(200, "DELETE", own);
        assertRefused("GET", other);
        assertRefused("DELETE", other);
        String all = ask("alice", "GET", "/v1/deletes/carts", "").text();
        assertTrue(all.contains(own), all);
        assertFalse(all.contains(other), all);
    }

    private static String link(Answer answer) {
        assertEquals(202, answer.status(), answer.text());
        return answer.header("Location");
    }

    @Test
    void one_who_only_writes_learns_nothing_by_a_prefix() throws IOException {
        Grant sensor = new Grant("sensor", List.of(Permission.WRITE), List.of("carts/alice-*"));
        node.install(NewKeyFile.key(sensor, secret("sensor"), 0));
        assertEquals(204, ask("sensor", "PUT", "/v1/kv/carts/alice-9", "v").status());
        assertEquals(
                403,
                ask("sensor", "PUT", "/v1/kv/carts/alice-9", "v", "If-None-Match: *")
                        .status());
        assertEquals(
                403, ask("sensor", "DELETE", "/v1/kv/carts?prefix=alice-", "").status());
    }

    @Test
    void one_who_only_writes_changes_documents_without_seeing_them() throws IOException {
        Grant sensor = new Grant("sensor", List.of(Permission.WRITE), List.of("profiles"));
        node.install(NewKeyFile.key(sensor, secret("sensor"), 0));
        ask("admin", "PUT", "/v1/buckets/profiles", "{\"conflictPolicy\":\"merge\"}", "Content-Type: application/json");
        String path = "/v1/kv/profiles/ann";
        ask("admin", "PUT", path, "{\"name\":\"Ann\",\"visits\":1}", "Gramme-Ttl: 60");

        Answer changed = ask(
                "sensor",
                "PATCH",
                path,
                "{\"increment\":{\"/visits\":1}}",
                "Content-Type: application/json",
                "Prefer: return=representation");
        assertEquals(204, changed.status(), changed.text());
        assertNull(changed.header("Gramme-Expires"));
        assertEquals(
                "{\"name\":\"Ann\",\"visits\":2}", ask("admin", "GET", path, "").text());

        Answer replaced = ask("sensor", "PUT", path, "{}");
        assertEquals(204, replaced.status(), replaced.text());
        assertNull(replaced.header("Gramme-Context"));
        assertEquals(403, ask("sensor", "PATCH", path, "", "Gramme-Ttl: 60").status(), "a renewal tells what is there");
    }

    @Test
    void a_key_for_a_prefix_of_buckets_lists_those_and_no_others() throws IOException {
        Grant grant = new Grant("team", List.of(Permission.READ), List.of("cart*", "team"));
        node.install(NewKeyFile.key(grant, secret("team"), 0));
        for (String bucket : List.of("cars", "cart", "caru", "teams")) {
            ask("admin", "PUT", "/v1/kv/" + bucket + "/k", "v");
        }

        JsonArray listed =
                new JsonObject(ask("team", "GET", "/v1/buckets?prefix=cart", "").text()).getJsonArray("buckets");

        assertEquals(
                List.of("cart", "carts"),
                listed.stream()
                        .map(each -> ((JsonObject) each).getString("bucket"))
                        .toList());
        for (String query : List.of("", "?prefix=car", "?prefix=team", "?after=cart")) {
            assertEquals(403, ask("team", "GET", "/v1/buckets" + query, "").status(), query);
        }
    }
}
