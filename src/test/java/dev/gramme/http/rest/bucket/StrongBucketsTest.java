package dev.gramme.http.rest.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.RestServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StrongBucketsTest {
    @TempDir
    private Path directory;

    @Test
    void a_bucket_with_a_value_does_not_become_strong() throws Exception {
        try (RestServer server = new RestServer(directory);
                HttpClient client = HttpClient.newHttpClient()) {
            String strong = "{\"consistency\":\"strong\"}";
            assertThat(put(client, server.url() + "/v1/kv/used/k", "1").statusCode())
                    .isEqualTo(204);

            assertThat(put(client, server.url() + "/v1/buckets/used", strong).body())
                    .contains("used has values");
            assertThat(put(client, server.url() + "/v1/buckets/empty", strong).statusCode())
                    .isEqualTo(200);
        }
    }

    private static HttpResponse<String> put(HttpClient client, String url, String json)
            throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create(url))
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
