package dev.gramme.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * An HTTP request that any node can serve.
 *
 * @param path with the query, percent-encoded
 */
record Request(String method, String path, Map<String, String> headers, HttpRequest.BodyPublisher body) {
    static Request get(String path) {
        return new Request("GET", path, Map.of(), HttpRequest.BodyPublishers.noBody());
    }

    /** Returns a write without a body, with a new idempotency key. */
    static Request write(String method, String path) {
        return new Request(
                method,
                path,
                Map.of("Idempotency-Key", UUID.randomUUID().toString()),
                HttpRequest.BodyPublishers.noBody());
    }

    static Request batch(String query, List<Operation> operations) {
        ArrayNode batch = Answer.JSON.createArrayNode();
        operations.forEach(operation -> batch.add(operation.fields()));
        return new Request("POST", "/v1/batch" + query, Map.of(), HttpRequest.BodyPublishers.noBody()).withJson(batch);
    }

    Request withJson(JsonNode json) {
        return new Request(method, path, headers, HttpRequest.BodyPublishers.ofString(json.toString()))
                .with("Content-Type", "application/json");
    }

    Request with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new Request(method, path, all, body);
    }

    /** Encodes a path segment or a parameter. */
    static String encode(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("UTF-8 can't encode the lone surrogate in '" + text + "'");
        }
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
