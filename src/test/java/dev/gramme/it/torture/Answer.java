package dev.gramme.it.torture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Values;
import dev.gramme.model.ring.NodeId;
import java.net.http.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one request, or of one operation of a batch.
 *
 * @param status 0 if there was no answer; then the body says why
 * @param context empty if the answer has none; so is {@code etag}
 */
record Answer(NodeId asked, long beganNanos, long endedNanos, int status, String body, String context, String etag) {
    static Answer of(NodeId asked, long beganNanos, long endedNanos, HttpResponse<String> response) {
        return new Answer(
                asked,
                beganNanos,
                endedNanos,
                response.statusCode(),
                response.body(),
                response.headers().firstValue("Gramme-Context").orElse(""),
                response.headers().firstValue("ETag").orElse(""));
    }

    /** Returns the answer to one operation of this batch, or that to the whole batch if it has failed. */
    Answer part(int index) {
        if (status != 200) {
            return this;
        }
        JsonNode part = Values.json(body).path(index);
        return new Answer(
                asked,
                beganNanos,
                endedNanos,
                part.path("status").asInt(),
                part.path("problem").toString(),
                part.path("context").asText(),
                part.path("etag").asText());
    }

    /** Returns whether the node did what was asked. A read of a missing key counts. */
    boolean isServed() {
        return (status >= 200 && status <= 300) || status == 404;
    }

    /** Returns whether a fault explains that the request was not served. */
    boolean isExcused() {
        return status == 0 || status == 503 || status == 504 || status == 507;
    }

    /** Returns whether a write was certainly not carried out. */
    boolean hasFailed() {
        return "failed".equals(problem("outcome"));
    }

    /** Returns the kind of failure, such as "503 unavailable". */
    String failure() {
        return status == 0
                ? body
                : status + " " + String.valueOf(problem("type")).replaceFirst(".*:", "");
    }

    private @Nullable String problem(String field) {
        return body.startsWith("{") ? Values.json(body).path(field).textValue() : null;
    }
}
