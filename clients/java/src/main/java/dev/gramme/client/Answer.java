package dev.gramme.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of one attempt: a node's HTTP response, one operation's part of a batch response, or the lack of a
 * response (status {@link Attempts#LOST}). Headers and body are converted to the JSON {@code fields} that a batch uses,
 * so callers need not know how their operation was sent.
 *
 * @param cause the exception that came instead of a response
 */
record Answer(
        String node, int status, JsonNode fields, @Nullable Throwable cause) {
    static final ObjectMapper JSON = new ObjectMapper();
    static final String METADATA = "gramme-meta-";

    private static final Map<String, String> FIELDS = Map.of(
            "gramme-context",
            "context",
            "etag",
            "etag",
            "gramme-expires",
            "expires",
            "content-type",
            "contentType",
            "content-encoding",
            "contentEncoding",
            "retry-after",
            "retryAfter",
            "gramme-stream-ended",
            "streamEnded",
            "gramme-ring",
            "ring",
            "gramme-shards",
            "shards");

    /** The body of a success becomes the field {@code base64}. */
    static Answer of(String node, HttpResponse.ResponseInfo head, byte[] body) {
        ObjectNode fields = JSON.createObjectNode();
        head.headers().map().forEach((header, values) -> {
            String name = header.toLowerCase(Locale.ROOT);
            if (FIELDS.containsKey(name)) {
                fields.put(FIELDS.get(name), values.get(0));
            } else if (name.startsWith(METADATA)) {
                fields.withObjectProperty("metadata").put(name.substring(METADATA.length()), values.get(0));
            }
        });
        if (head.statusCode() < 300) {
            fields.put("base64", body);
        } else if (head.statusCode() == 300) {
            fields.set("siblings", parse(body).path("siblings"));
        } else {
            fields.set("problem", parse(body));
        }
        return new Answer(node, head.statusCode(), fields, null);
    }

    static Answer of(String node, boolean mayHaveArrived, Throwable cause) {
        return new Answer(node, Attempts.LOST, none(node, mayHaveArrived, Nodes.describe(node, cause)).fields, cause);
    }

    /** Stands for a response that has not come. */
    static Answer none(String node, boolean mayHaveArrived, String why) {
        ObjectNode fields = JSON.createObjectNode();
        fields.putObject("problem").put("title", why).put("outcome", mayHaveArrived ? "indeterminate" : "failed");
        return new Answer(node, Attempts.LOST, fields, null);
    }

    private static JsonNode parse(byte[] json) {
        try {
            return JSON.readTree(json);
        } catch (IOException notJson) {
            return JSON.missingNode();
        }
    }

    /** Returns the bytes of a value or a sibling. */
    static byte[] bytes(JsonNode value) {
        try {
            return value.has("text")
                    ? value.get("text").asText().getBytes(StandardCharsets.UTF_8)
                    : value.required(value.has("value") ? "value" : "base64").binaryValue();
        } catch (IOException e) {
            throw new IllegalStateException("a node sent invalid Base64", e);
        }
    }

    /** Returns the body of a success as JSON; a missing node if it is something else. */
    JsonNode json() {
        return parse(bytes(fields));
    }

    /** Returns an answer for each operation of a batch. An error of the whole batch stands for each of them. */
    List<Answer> split(int operations) {
        JsonNode all = status == 200 ? json() : JSON.missingNode();
        List<Answer> answers = new ArrayList<>();
        if (all.isArray() && all.size() == operations) {
            all.forEach(each -> answers.add(new Answer(node, each.path("status").asInt(Attempts.LOST), each, null)));
        } else {
            Answer whole = status > 300 ? this : none(node, true, "the response is not that of a Gramme node");
            answers.addAll(Collections.nCopies(operations, whole));
        }
        // The other operations may be to blame, so this one deserves another attempt.
        answers.replaceAll(a -> a.status == 413 && operations > 1 ? none(node, false, a.describe()) : a);
        return answers;
    }

    /** Whether the key has no value. A 404 of a proxy, or for a wrong path, does not say that. */
    boolean isAbsent() {
        return status == 404 && problem("type").equals("urn:gramme:problem:key-not-found");
    }

    /** Whether a node has refused this copy of a write because of its {@link WriteDates}. */
    boolean isLate() {
        return problem("type").equals("urn:gramme:problem:late-attempt");
    }

    String problem(String member) {
        return fields.path("problem").path(member).asText("");
    }

    boolean isTooLargeForProxy() {
        return status == 413 && problem("type").isEmpty();
    }

    String describe() {
        if (isTooLargeForProxy()) {
            return "HTTP 413: a proxy finds the request too large. Raise its limit, such as nginx's client_max_body_size";
        }
        String title = problem("title").isEmpty() ? "HTTP " + status : problem("title");
        return problem("detail").isEmpty() ? title : title + ": " + problem("detail") + ". " + problem("hint");
    }

    /** Returns the {@code key} or the {@code sort} of an entry in a listing or a stream; empty if it has none. */
    static String name(JsonNode entry, String field) {
        if (!entry.has(field) && entry.has(field + "Base64")) {
            throw new IllegalStateException("the key " + entry.get(field + "Base64")
                    + " (Base64) is not UTF-8 text. Use the HTTP API for binary keys");
        }
        return entry.path(field).asText("");
    }
}
