package dev.gramme.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * A get, put, patch or delete of one value. It is built as the JSON that a batch or a transaction takes, and
 * {@link #asRequest} converts it if it is sent alone. The {@code with} methods modify it in place.
 *
 * @param path the value's path in the REST API
 * @param fields the operation as a batch takes it; a write has its idempotency key there
 */
record Operation(String path, ObjectNode fields) {
    private static final Map<String, String> HEADERS = Map.of(
            "contentType",
            "Content-Type",
            "contentEncoding",
            "Content-Encoding",
            "context",
            "Gramme-Context",
            "ttl",
            "Gramme-Ttl",
            "ifNoneMatch",
            "If-None-Match",
            "idempotencyKey",
            "Idempotency-Key",
            "attempt",
            "Gramme-Attempt",
            "prefer",
            "Prefer");

    /** A node's default limit. It closes the connection of a larger PUT, but answers a batch with the reason. */
    private static final int MAX_VALUE_BYTES = 1 << 20;

    boolean isWrite() {
        return fields.has("idempotencyKey");
    }

    Operation with(String field, String value) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(value)) {
            throw new IllegalArgumentException("UTF-8 can't encode a lone surrogate in the value for " + path);
        }
        fields.put(field, value);
        return this;
    }

    Operation withMetadata(Map<String, String> metadata) {
        metadata.forEach((name, value) -> fields.withObjectProperty("metadata").put(name, value));
        return this;
    }

    /** Returns a copy with the {@link WriteDates} of one attempt, or this operation if there are none. */
    Operation dated(String attempt) {
        return attempt.isEmpty() ? this : new Operation(path, fields.deepCopy().put("attempt", attempt));
    }

    /** Asks for the patched document, which a batch can't return. */
    Operation returningValue() {
        return with("prefer", "return=representation");
    }

    boolean returnsValue() {
        return fields.has("prefer");
    }

    /** Returns about how many bytes this adds to a batch, with its escapes. */
    int size() {
        int bytes = path.length() + fields.path("base64").asText().length();
        String text = fields.path("text").asText();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            bytes += c < ' ' ? 6 : c > '~' ? 3 : c == '"' || c == '\\' ? 2 : 1;
        }
        return bytes;
    }

    /** Base64 and escapes would take a large value beyond the limit of a proxy that lets the value itself pass. */
    boolean prefersOwnRequest() {
        return !isWrite()
                || returnsValue()
                || (size() > SharedBatches.MAX_BYTES
                        && fitsHeaders()
                        && Answer.bytes(fields).length <= MAX_VALUE_BYTES);
    }

    private boolean fitsHeaders() {
        return !fields.has("expires")
                && (fields.has("text") || fields.has("base64"))
                && StandardCharsets.US_ASCII
                        .newEncoder()
                        .canEncode(fields.path("metadata").toString());
    }

    Request asRequest(String query) {
        if (!isWrite()) {
            return Request.get(path + query + "&resolve=siblings");
        }
        Map<String, String> headers = new HashMap<>();
        HEADERS.forEach((field, header) -> {
            if (fields.has(field)) {
                headers.put(header, fields.get(field).asText());
            }
        });
        fields.path("metadata")
                .properties()
                .forEach(each -> headers.put(
                        Answer.METADATA + each.getKey(), each.getValue().asText()));
        String method = fields.path("op").asText().toUpperCase(Locale.ROOT);
        return new Request(method, path + query, headers, HttpRequest.BodyPublishers.ofByteArray(Answer.bytes(fields)));
    }
}
