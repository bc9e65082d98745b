package dev.gramme.http.rest.batch;

import com.fasterxml.jackson.databind.util.RawValue;
import dev.gramme.api.KeyName;
import dev.gramme.http.Chunks;
import dev.gramme.http.Reply;
import dev.gramme.http.rest.ContentHeaders;
import dev.gramme.http.rest.JsonWeight;
import dev.gramme.http.rest.SiblingsBody;
import dev.gramme.http.rest.ValueForm;
import dev.gramme.model.ring.Key;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;

/**
 * Turns the {@link Reply} to one operation of a batch or a transaction into a JSON object. The status and the headers
 * become fields, and the body becomes {@code json}, {@code text}, {@code base64} or {@code problem}.
 */
final class BatchAnswer {
    /** Headers that become fields; those of the connection and of caches do not. */
    private static final Map<String, String> FIELDS = Map.of(
            "gramme-context", "context",
            "etag", "etag",
            "last-modified", "lastModified",
            "gramme-expires", "expires",
            "gramme-siblings", "siblingCount",
            "content-encoding", "contentEncoding",
            "idempotency-key", "idempotencyKey",
            "retry-after", "retryAfter");

    /** The status of an answer that lists several siblings. */
    private static final int SIBLINGS = 300;

    private BatchAnswer() {}

    /** Returns the answer as it is sent. */
    static Chunks encode(Key key, Reply reply, boolean asJson) {
        if (reply.status() != SIBLINGS) {
            return Chunks.of(of(key, reply, asJson).toBuffer().getBytes());
        }
        // The body is already a JSON object, with the key, the context and the siblings. It may be large, so it is
        // spliced in as text: a comma replaces the closing brace of the head, and the body's opening brace is skipped.
        JsonObject head = head(reply);
        head.remove("context");
        byte[] fields = head.toBuffer().getBytes();
        fields[fields.length - 1] = ',';
        return Chunks.of(fields).add(reply.chunks(), 1);
    }

    /** Estimates the memory that {@link #encode} needs for a moment: the JSON is copied twice. */
    static long weight(Reply reply) {
        return reply.status() != SIBLINGS && reply.body() instanceof byte[] body
                ? 3 * JsonWeight.escapedBytes(body)
                : 0;
    }

    /** @param asJson whether a JSON value is embedded as JSON ({@code values=json}) and not as a string */
    static JsonObject of(Key key, Reply reply, boolean asJson) {
        KeyName name = SiblingsBody.named(key);
        JsonObject json = of(reply, asJson).put("bucket", name.bucket());
        if (name.key() != null) {
            json.put("key", name.key());
        }
        json.put("keyBase64", name.keyBase64());
        if (name.sort() != null) {
            json.put("sort", name.sort());
        }
        return name.sortBase64() == null ? json : json.put("sortBase64", name.sortBase64());
    }

    static JsonObject of(Reply reply) {
        return of(reply, false);
    }

    /** Returns the fields that come from the reply's status and headers. */
    private static JsonObject head(Reply reply) {
        JsonObject json = new JsonObject().put("status", reply.status());
        JsonObject metadata = new JsonObject();
        reply.forEachHeader((name, value) -> {
            String lower = name.toLowerCase(Locale.ROOT);
            String field = FIELDS.get(lower);
            if (field != null) {
                json.put(field, value);
            } else if (name.startsWith(ContentHeaders.META)) {
                metadata.put(name.substring(ContentHeaders.META.length()), value);
            } else if (lower.equals("content-type") && reply.status() == 200) {
                json.put("contentType", value);
            }
        });
        if (!metadata.isEmpty()) {
            json.put("metadata", metadata);
        }
        return json;
    }

    private static JsonObject of(Reply reply, boolean asJson) {
        JsonObject json = head(reply);
        byte[] body = reply.body();
        boolean mayBeJson = asJson && reply.status() == 200 && !json.containsKey("contentEncoding");
        String value = body != null && mayBeJson ? ValueForm.json(body) : null;
        if (value != null) {
            json.put("json", new RawValue(value));
        } else if (body != null && reply.status() == 200) {
            String text = KeyName.textOf(body);
            if (text == null) {
                json.put("base64", Base64.getEncoder().encodeToString(body));
            } else {
                json.put("text", text);
            }

        } else if (body != null) {
            json.put("problem", new JsonObject(Buffer.buffer(body)));
        }
        return json;
    }
}
