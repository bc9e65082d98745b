package dev.gramme.http.rest.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.RawHttp;
import dev.gramme.http.RawHttp.Answer;
import dev.gramme.http.RestNode;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URL;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class BulkDeleteResourceTest {
    @Inject
    RestNode node;

    @TestHTTPResource
    URL server;

    @BeforeEach
    void fill() throws IOException {
        node.reset();
        for (int i = 0; i < 5; i++) {
            assertEquals(204, ask("PUT", "/v1/kv/b/%FF" + i).status());
            assertEquals(204, ask("PUT", "/v1/kv/b/other-" + i).status());
        }
    }

    private Answer ask(String method, String target, String... headers) throws IOException {
        return RawHttp.ask(server, method, target, headers);
    }

    private JsonObject untilOver(String link) throws IOException {
        while (true) {
            Answer answer = ask("GET", link);
            assertEquals(200, answer.status(), answer.text());
            JsonObject status = new JsonObject(answer.text());
            if (!status.getString("state").equals("running")) {
                return status;
            }
        }
    }

    private int keys() throws IOException {
        return new JsonObject(ask("GET", "/v1/kv/b").text())
                .getJsonArray("keys")
                .size();
    }

    @Test
    void the_answer_links_to_the_progress() throws IOException {
        Answer begun = ask("DELETE", "/v1/kv/b?prefix=%FF", "Idempotency-Key: one");
        assertEquals(202, begun.status(), begun.text());
        String link = new JsonObject(begun.text()).getString("link");
        assertEquals(link, begun.header("Location"));
        JsonObject done = untilOver(link);
        assertEquals("done", done.getString("state"));
        assertEquals(5, done.getLong("deleted"));
        assertEquals(1, done.getDouble("progress"));
        assertEquals("/w==", done.getString("prefixBase64"));
        assertEquals(5, keys());

        assertEquals(204, ask("PUT", "/v1/kv/b/%FF1").status());
        Answer again = ask("DELETE", "/v1/kv/b?prefix=%FF", "Idempotency-Key: one");
        assertEquals(link, again.header("Location"));
        assertEquals("done", new JsonObject(again.text()).getString("state"));
        assertEquals(6, keys());
        assertEquals(
                422, ask("DELETE", "/v1/kv/b?prefix=o", "Idempotency-Key: one").status());
    }

    @Test
    void a_whole_bucket_is_deleted_only_on_purpose() throws IOException {
        for (String query :
                new String[] {"", "?", "?prefix=", "?all=false", "?all", "?prefix=a&all=true", "?perfix=a"}) {
            Answer refused = ask("DELETE", "/v1/kv/b" + query);
            assertEquals(400, refused.status(), query);
            assertTrue(refused.text().contains("?all=true the whole bucket"), refused.text());
        }
        assertEquals(10, keys());
        untilOver(ask("DELETE", "/v1/kv/b?all=true").header("Location"));
        assertEquals(0, keys());
    }

    @ParameterizedTest
    @ValueSource(strings = {"If-Match: *", "Gramme-Context: abc"})
    void conditions_are_refused_and_not_ignored(String header) throws IOException {
        assertEquals(400, ask("DELETE", "/v1/kv/b?all=true", header).status());
        assertEquals(10, keys());
    }

    @Test
    void a_delete_is_found_and_cancelled_in_its_own_bucket_only() throws IOException {
        String link = ask("DELETE", "/v1/kv/b?all=true").header("Location");
        String other = link.replace("/b/", "/c/");
        assertNotEquals(link, other);
        assertEquals(404, ask("GET", other).status());
        assertEquals(404, ask("DELETE", other).status());
        assertEquals(404, ask("GET", "/v1/deletes/b/unknown").status());
        String list = ask("GET", "/v1/deletes/b").text();
        assertEquals(
                link,
                new JsonObject(list).getJsonArray("deletes").getJsonObject(0).getString("link"));
        assertEquals(
                0,
                new JsonObject(ask("GET", "/v1/deletes/c").text())
                        .getJsonArray("deletes")
                        .size());
        assertEquals(200, ask("DELETE", link).status());
        assertNotEquals("running", untilOver(link).getString("state"));
    }

    @Test
    void the_records_of_deletes_can_not_be_deleted_this_way() throws IOException {
        assertEquals(400, ask("DELETE", "/v1/kv/gramme-deletes?all=true").status());
    }
}
