package dev.gramme.http.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.AuditLog;
import dev.gramme.http.FilteredServer;
import dev.gramme.http.RawHttp;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.Grant;
import dev.gramme.runtime.security.NewKeyFile;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sends requests that are refused or never answered, and reads the audit log. */
class AuditLogTest {
    private final AccessKeyTable table =
            AccessKeyTable.OPEN.with(NewKeyFile.key(Grant.everything("admin"), "secret-of-admin-" + "x".repeat(32), 0));
    private final FilteredServer server = FixedKeys.server(() -> table, setting -> Optional.empty());

    @AfterEach
    void close() {
        server.close();
    }

    private String lineAbout(String method, String path) throws Exception {
        try (AuditLines lines = new AuditLines()) {
            RawHttp.ask(server.url(), method, path);
            return lines.next();
        }
    }

    @Test
    void a_change_whose_client_has_left_is_not_logged_as_a_success() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (AuditLines lines = new AuditLines()) {
            CountDownLatch arrived = new CountDownLatch(1);
            Router neverAnswers = Router.router(vertx);
            neverAnswers.route().handler(http -> {
                new AuditLog().logWhenAnswered(http);
                arrived.countDown();
            });
            int port = vertx.createHttpServer()
                    .requestHandler(neverAnswers)
                    .listen(0, "127.0.0.1")
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get()
                    .actualPort();

            try (RawHttp client =
                    new RawHttp(URI.create("http://127.0.0.1:" + port).toURL())) {
                client.write("POST /v1/cluster/repair HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n");
                assertTrue(arrived.await(1, TimeUnit.MINUTES));
            }

            assertEquals(0, new JsonObject(lines.next()).getInteger("status"));
        } finally {
            vertx.close();
        }
    }

    @Test
    void a_long_path_makes_no_long_line() throws Exception {
        assertTrue(lineAbout("GET", "/" + "x".repeat(3_000)).length() < 500);
        assertTrue(lineAbout("X".repeat(3_000), "/").length() < 500);
    }

    @Test
    void a_line_never_names_a_key_however_its_path_is_written() throws Exception {
        for (String path : new String[] {
            "/v1/kv/carts/alice",
            "//v1/kv/carts/alice",
            "/v1//kv/carts/alice/",
            "/v1/%6Bv/carts/alice",
            "/v1/x/../explain/carts/alice",
            "/v1/kv/carts/%61lice",
            "/kv/carts/alice",
            "/proxy/v1/kv/carts/alice"
        }) {
            String line = lineAbout("GET", path);
            assertTrue(!line.contains("alice") && line.contains("/…"), line);
        }
        assertEquals("GET /v1/keys/admin", new JsonObject(lineAbout("GET", "/v1/keys/admin")).getString("what"));
    }

    @Test
    void asking_whether_a_key_is_needed_gets_no_line_but_a_wrong_key_does() throws Exception {
        try (AuditLines lines = new AuditLines()) {
            assertEquals(401, RawHttp.ask(server.url(), "GET", "/v1/whoami").status());
            RawHttp.ask(server.url(), "GET", "/v1/whoami", "Authorization: Bearer wrong");
            assertEquals("the request has no valid key", new JsonObject(lines.next()).getString("why"));
        }
    }

    @Test
    void a_drop_names_its_bucket_and_its_key() throws Exception {
        try (AuditLines lines = new AuditLines()) {
            RawHttp.ask(
                    server.url(),
                    "DELETE",
                    "/v1/buckets/carts",
                    "Authorization: Bearer secret-of-admin-" + "x".repeat(32));

            JsonObject line = new JsonObject(lines.next());
            assertEquals("DELETE /v1/buckets/carts", line.getString("what"));
            assertEquals("admin", line.getString("who"));
        }
    }

    @Test
    void the_steps_of_a_snapshot_get_one_line() throws Exception {
        try (AuditLines lines = new AuditLines();
                RawHttp client = new RawHttp(server.url())) {
            for (String step : new String[] {"1?step=hold", "1?step=cut", "2?step=hold", "1?step=end", "3?step=hold"}) {
                client.send(
                        "POST",
                        "/v1/backups/snapshots/" + step,
                        "",
                        "Authorization: Bearer secret-of-admin-" + "x".repeat(32));
            }
            for (int id = 1; id <= 3; id++) {
                assertEquals("POST /v1/backups/snapshots/" + id, new JsonObject(lines.next()).getString("what"));
            }
        }
    }
}
