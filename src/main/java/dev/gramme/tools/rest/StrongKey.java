package dev.gramme.tools.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.gramme.api.Bucket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A strongly consistent key in which a command keeps its position, so that it can continue on any machine. Each write
 * is a compare-and-set. Not thread-safe.
 */
public final class StrongKey {
    private final RestClient nodes;
    private final String bucket;
    private final String path;
    private final Supplier<Retries> retries;
    private @Nullable String tag;

    public StrongKey(RestClient nodes, String bucket, String key, Supplier<Retries> retries) {
        this.nodes = nodes;
        this.bucket = bucket;
        this.path = "/v1/kv/" + bucket + "/" + RestPaths.encode(key);
        this.retries = retries;
    }

    /** Returns a missing node if the key has no value. */
    public JsonNode read() {
        HttpResponse<byte[]> answer = send(path, request -> request);
        if (answer.statusCode() == 404) {
            tag = null;
            return JsonNodeFactory.instance.missingNode();
        }
        tag = tagOf(answer);
        return RestClient.parse(answer.body());
    }

    /** Returns false if the key has changed since this object last read or wrote it. */
    public boolean write(JsonNode value) {
        if (tag == null) {
            makeBucketStrong();
        }
        String id = UUID.randomUUID().toString();
        HttpResponse<byte[]> answer = send(
                path,
                request -> put(request, value.toString())
                        .header("Idempotency-Key", id)
                        .header(tag == null ? "If-None-Match" : "If-Match", tag == null ? "*" : tag));
        if (answer.statusCode() == 412) {
            return false;
        }
        tag = tagOf(answer);
        return true;
    }

    /** Only the first command needs the admin permission. */
    private void makeBucketStrong() {
        if (!isBucketStrong()) {
            HttpResponse<byte[]> answer =
                    send(RestPaths.bucketPath(bucket), request -> put(request, "{\"consistency\":\"strong\"}"));
            // Another command may have been faster.
            if (answer.statusCode() != 200 && !isBucketStrong()) {
                throw refusal(answer);
            }
        }
    }

    private boolean isBucketStrong() {
        return retries.get().run(() -> nodes.bucket(bucket)).consistency().equals(Bucket.STRONG);
    }

    private HttpResponse<byte[]> send(String to, UnaryOperator<HttpRequest.Builder> request) {
        return nodes.sendIdempotent(to, RestClient.DEFAULT_TIMEOUT, retries.get(), request);
    }

    private static HttpRequest.Builder put(HttpRequest.Builder request, String json) {
        return request.header("Content-Type", "application/json").PUT(HttpRequest.BodyPublishers.ofString(json));
    }

    private String tagOf(HttpResponse<byte[]> answer) {
        if (answer.statusCode() / 100 != 2) {
            throw refusal(answer);
        }
        return answer.headers().firstValue("ETag").orElseThrow();
    }

    private UncheckedIOException refusal(HttpResponse<byte[]> answer) {
        return new UncheckedIOException(new IOException(
                "can't keep the position in the strong bucket " + bucket + ": " + ProblemText.describe(answer)));
    }
}
