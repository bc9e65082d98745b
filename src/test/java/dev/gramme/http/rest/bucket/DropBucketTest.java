package dev.gramme.http.rest.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.RestServer;
import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.protocol.catalogue.StoredBuckets;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DropBucketTest {
    @TempDir
    private Path directory;

    private final HttpClient client = HttpClient.newHttpClient();
    private String url = "";

    private HttpResponse<String> send(String method, String path, String json) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create(url + path))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void a_strong_bucket_with_records_an_index_and_a_stream_is_gone_and_its_name_is_free() throws Exception {
        try (RestServer server = new RestServer(directory);
                client) {
            url = server.url();
            String everything = """
                    {"consistency":"strong","records":true,"indexes":{"city":["/city"]},"changes":"history"}""";
            assertThat(send("PUT", "/v1/buckets/b", everything).statusCode()).isEqualTo(200);
            assertThat(send("PUT", "/v1/kv/b/ann", "{\"city\":\"Rome\"}").statusCode())
                    .isLessThan(300);
            assertThat(send("PUT", "/v1/kv/b/ann/1", "{}").statusCode()).isLessThan(300);

            assertThat(send("DELETE", "/v1/buckets/b?prefix=a", "").statusCode())
                    .isEqualTo(400);
            assertThat(send("DELETE", "/v1/buckets/gramme-deletes", "").statusCode())
                    .isEqualTo(409);
            HttpResponse<String> dropped = send("DELETE", "/v1/buckets/b", "");
            assertThat(dropped.statusCode()).as(dropped.body()).isEqualTo(202);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> !send("GET", "/v1/buckets/b", "").body().contains("dropping"));

            assertThat(send("GET", "/v1/buckets/b", "").body())
                    .contains("eventual")
                    .doesNotContain("city", "history");
            assertThat(send("GET", "/v1/buckets", "").body()).doesNotContain("\"b\"");
            assertThat(send("PUT", "/v1/buckets/b", "{\"conflictPolicy\":\"merge\",\"records\":true}")
                            .statusCode())
                    .isEqualTo(200);
            assertThat(send("GET", "/v1/kv/b/ann", "").statusCode()).isEqualTo(404);
            assertThat(send("GET", "/v1/kv/b/ann/1", "").statusCode()).isEqualTo(404);
            assertThat(send("PUT", "/v1/kv/b/ann", "{}").statusCode()).isLessThan(300);
        }
    }

    @Test
    void a_drop_that_could_never_end_is_refused() throws Exception {
        try (RestServer server = new RestServer(directory, Map.of("collect-after", "0"));
                client) {
            url = server.url();

            HttpResponse<String> refusal = send("DELETE", "/v1/buckets/b", "");

            assertThat(refusal.statusCode()).isEqualTo(409);
            assertThat(refusal.body()).contains("--collect-after 0");
            assertThat(send("PUT", "/v1/kv/b/ann", "{}").statusCode()).isEqualTo(204);
        }
    }

    @Test
    void requests_that_depend_on_its_properties_say_that_the_bucket_is_being_dropped() throws Exception {
        BucketProperties dropped =
                BucketDrop.begin(BucketProperties.builder("b").time(1).build(), 2);
        try (RestServer server = new RestServer(directory)) {
            server.node()
                    .storage()
                    .saveBuckets(StoredBuckets.encode(List.of(dropped)).array());
        }
        // Without purges, the drop never ends.
        try (RestServer server = new RestServer(directory, Map.of("collect-after", "0"));
                client) {
            url = server.url();

            assertThat(List.of(
                            send("DELETE", "/v1/kv/b?all=true", ""),
                            send("GET", "/v1/kv/b?index=city&equals=Rome", ""),
                            send("POST", "/v1/transactions", "[{\"op\":\"delete\",\"bucket\":\"b\",\"key\":\"k\"}]")))
                    .allSatisfy(answer -> assertThat(answer.body()).contains("bucket-dropped"));
        }
    }
}
