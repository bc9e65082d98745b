package dev.gramme.http.rest.batch;

import dev.gramme.http.BodyMemory;
import dev.gramme.http.Chunks;
import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.Reply;
import dev.gramme.http.rest.ContentHeaders;
import dev.gramme.http.rest.ContextHeader;
import dev.gramme.http.rest.ValueForm;
import dev.gramme.model.encoding.WideBase64;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Writes the {@link Reply} to one operation of a batch or a transaction as a JSON object. The status and the headers
 * become fields, and the body becomes {@code json}, {@code text}, {@code base64} or {@code problem}.
 */
final class BatchAnswer {
    private static final int VALUE = 200;
    private static final int SIBLINGS = 300;

    /** A value up to this size is encoded without a reservation, because only one per thread exists at a time. */
    private static final int UNCOUNTED_BYTES = 16 << 10;

    private final int status;
    private final Chunks answer = new Chunks();

    /** The text that follows {@link #answer}. */
    private JsonText json = new JsonText(288);

    private @Nullable JsonText metadata;
    private boolean hasContentEncoding;

    private BatchAnswer(Reply reply) {
        this.status = reply.status();
        json.raw("{\"status\":").raw(Integer.toString(status));
        reply.forEachHeader(this::header);
        if (metadata != null) {
            json.raw(",\"metadata\":").raw(metadata.toBytes()).raw('}');
        }
    }

    static Chunks encode(@Nullable Key key, Reply reply, boolean asJson) {
        return encode(key, reply, asJson, Reservation.UNCOUNTED);
    }

    /**
     * @param key null if the operation is not valid
     * @param asJson whether a JSON value is embedded as JSON ({@code values=json}) and not as a string
     * @param memory is charged for the copies of the value before they are made
     */
    static Chunks encode(@Nullable Key key, Reply reply, boolean asJson, Reservation memory) {
        BatchAnswer out = new BatchAnswer(reply);
        if (reply.status() == SIBLINGS) {
            // The body is already a JSON object, with the key, the context and the siblings. A comma replaces its
            // opening brace.
            return out.answer.add(out.json.raw(',').toBytes()).add(reply.chunks(), 1);
        }
        byte[] body = reply.body();
        if (body != null && reply.status() == VALUE) {
            out.value(body, asJson, body.length <= UNCOUNTED_BYTES ? Reservation.UNCOUNTED : memory);
        } else if (body != null) {
            out.splice(",\"problem\":", body, "");
        }
        if (key != null) {
            out.name(key);
        }
        return out.answer.add(out.json.raw('}').toBytes());
    }

    /** The headers of the connection and of caches become no fields. */
    private void header(String name, String value) {
        String field = switch (name) {
            case ContextHeader.NAME -> status == SIBLINGS ? null : ",\"context\":";
            case "Content-Type" -> status == VALUE ? ",\"contentType\":" : null;
            case "ETag" -> ",\"etag\":";
            case "Last-Modified" -> ",\"lastModified\":";
            case "Gramme-Expires" -> ",\"expires\":";
            case "Gramme-Siblings" -> ",\"siblingCount\":";
            case IdempotencyKeys.HEADER -> ",\"idempotencyKey\":";
            case "Retry-After" -> ",\"retryAfter\":";
            case "Content-Encoding" -> {
                hasContentEncoding = true;
                yield ",\"contentEncoding\":";
            }
            default -> null;
        };
        if (field != null) {
            json.raw(field).string(value);
        } else if (name.equals(Reply.UNCONFIRMED)) {
            json.raw(",\"unconfirmed\":true");
        } else if (name.startsWith(ContentHeaders.META)) {
            metadata = metadata == null ? new JsonText(64).raw('{') : metadata.raw(',');
            metadata.string(name.substring(ContentHeaders.META.length()))
                    .raw(':')
                    .string(value);
        }
    }

    private void value(byte[] value, boolean asJson, Reservation memory) {
        long escapedSize = JsonText.escapedSize(value);
        if (escapedSize == JsonText.NOT_UTF8) {
            BodyMemory.require(memory, 4L * Math.ceilDiv(value.length, 3));
            splice(",\"base64\":\"", WideBase64.encode(value, value.length), "\"");
            return;
        }
        boolean mayBeJson = asJson && !hasContentEncoding;
        // To check that it is JSON, the value is copied into characters and into a string.
        BodyMemory.require(memory, mayBeJson ? 3 * escapedSize : escapedSize);
        if (mayBeJson && ValueForm.json(value) instanceof String embedded) {
            splice(",\"json\":", embedded.getBytes(StandardCharsets.UTF_8), "");
        } else {
            byte[] text = escapedSize == value.length
                    ? value
                    : new JsonText(Math.toIntExact(escapedSize)).escaped(value).toBytes();
            splice(",\"text\":\"", text, "\"");
        }
    }

    /** Adds content that may be large, without copying it. */
    private void splice(String before, byte[] content, String after) {
        answer.add(json.raw(before).toBytes()).add(content);
        json = new JsonText(128).raw(after);
    }

    private void name(Key key) {
        json.raw(",\"bucket\":").string(key.bucket());
        namePart(",\"key\":\"", ",\"keyBase64\":\"", key.name().array());
        if (key.isRecord()) {
            namePart(",\"sort\":\"", ",\"sortBase64\":\"", key.sort().array());
        }
    }

    private void namePart(String asText, String asBase64, byte[] part) {
        if (JsonText.escapedSize(part) != JsonText.NOT_UTF8) {
            json.raw(asText).escaped(part).raw('"');
        }
        json.raw(asBase64).raw(Base64.getEncoder().encode(part)).raw('"');
    }
}
