package dev.gramme.http.rest;

import dev.gramme.http.HeaderNames;
import dev.gramme.http.HttpDate;
import dev.gramme.http.Reply;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.document.ExpiryRule;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.protocol.codec.CommandCodec;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads and writes the headers that belong to a value: its content type and coding, the user's metadata in
 * {@code Gramme-Meta-*} headers, and its expiry.
 */
public final class ContentHeaders {
    public static final String META = "Gramme-Meta-";
    /** Request header: the seconds that the value lives from now on. */
    public static final String TTL = "Gramme-Ttl";
    /** Response header: the instant at which the value expires, in ISO 8601. */
    static final String EXPIRES = "Gramme-Expires";

    public static final String DEFAULT_TYPE = "application/octet-stream";
    static final int MAX_TYPE_CHARACTERS = 255;
    private static final String NEVER = "never";

    private static final SortedMap<String, String> NO_METADATA = Collections.emptySortedMap();

    private ContentHeaders() {}

    /** The content type, exactly as the client sent it; {@link #DEFAULT_TYPE} if it sent none. */
    public static String type(MultiMap headers) {
        String type = headers.get(HttpHeaders.CONTENT_TYPE);
        if (type == null || type.isEmpty()) {
            return DEFAULT_TYPE;
        }
        checkLength("Content-Type", type);
        if (CommandCodec.isReserved(type)) {
            throw ProblemKind.BAD_HEADER.failed(
                    type + " is a type that only the nodes themselves write",
                    "Choose another type. Send a document as application/json, to"
                            + " a bucket with the conflictPolicy merge.");
        }
        return type;
    }

    /** Refuses a compressed document, because no node could merge it. */
    public static void refuseEncoding(MultiMap headers) {
        if (headers.contains(HttpHeaders.CONTENT_ENCODING)) {
            throw ProblemKind.UNSUPPORTED_TYPE.failed(
                    "the bucket merges JSON documents, and can't merge one with the Content-Encoding "
                            + String.join(", ", headers.getAll(HttpHeaders.CONTENT_ENCODING)),
                    "Send the JSON as it is, without Content-Encoding.");
        }
    }

    /**
     * The user's metadata and the content coding. Names are in lower case and without the prefix. The values of a
     * repeated header are joined with commas, as in HTTP.
     */
    public static SortedMap<String, String> metadata(MultiMap headers, int maxBytes) {
        SortedMap<String, String> metadata = NO_METADATA;
        int bytes = 0;
        for (Map.Entry<String, String> header : headers) {
            String name = header.getKey();
            if (name.regionMatches(true, 0, META, 0, META.length())) {
                if (name.length() == META.length()) {
                    throw ProblemKind.BAD_HEADER.exception("a " + META + " header has no name after the prefix");
                }
                metadata = metadata.isEmpty() ? new TreeMap<>() : metadata;
                metadata.merge(
                        name.substring(META.length()).toLowerCase(Locale.ROOT),
                        header.getValue(),
                        (first, second) -> first + ", " + second);
                bytes += name.length() - META.length() + header.getValue().length();
            }
        }
        String encoding = String.join(", ", headers.getAll(HttpHeaders.CONTENT_ENCODING));
        checkLength("Content-Encoding", encoding);
        if (!encoding.isEmpty()) {
            metadata = metadata.isEmpty() ? new TreeMap<>() : metadata;
            metadata.put(Content.ENCODING, encoding);
        }
        if (bytes > maxBytes) {
            String detail = "the " + META + "* headers have " + bytes + " bytes of names and values; at most "
                    + maxBytes + " are allowed";
            throw ProblemKind.METADATA_TOO_LARGE.exception(detail);
        }
        return metadata;
    }

    /**
     * The time to live that the request asks for, in seconds or as a constant of {@link TimeToLive}. The value
     * {@code never} overrides the bucket's time to live.
     */
    public static int ttl(MultiMap headers) {
        return ttl(headers.getAll(HeaderNames.TTL));
    }

    /**
     * The time to live of a PATCH with a body, such as {@code 60; extend}.
     *
     * @param rule {@link ExpiryRule#KEEP} if it has no mode
     */
    public record PatchTtl(int seconds, ExpiryRule rule) {}

    /** @param version members of 0.9 can't decode a mode */
    public static PatchTtl patchTtl(MultiMap headers, ClusterVersion version) {
        List<String> lines = headers.getAll(HeaderNames.TTL);
        String[] parts = lines.size() == 1 ? lines.getFirst().split(";", 2) : new String[0];
        if (parts.length < 2) {
            return new PatchTtl(ttl(lines), ExpiryRule.KEEP);
        }
        ExpiryRule rule = switch (parts[1].strip().toLowerCase(Locale.ROOT)) {
            case "extend" -> ExpiryRule.EXTEND;
            case "set" -> ExpiryRule.SET;
            default ->
                throw ProblemKind.BAD_HEADER.failed(
                        "the mode of " + TTL + " must be extend or set, not '" + parts[1].strip() + "'");
        };
        if (!version.hasRisen()) {
            throw ProblemKind.BAD_HEADER.failed(
                    "a mode of " + TTL + " needs the cluster version 1.0",
                    "Finish the upgrade, or renew the document with a second, empty PATCH.");
        }
        return new PatchTtl(ttl(List.of(parts[0])), rule);
    }

    private static int ttl(List<String> lines) {
        if (lines.isEmpty()) {
            return TimeToLive.BUCKET_DEFAULT;
        }
        String text = lines.getFirst().strip();
        if (lines.size() == 1 && text.equalsIgnoreCase(NEVER)) {
            return TimeToLive.UNLIMITED;
        }
        int seconds = lines.size() == 1 && text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
        if (seconds < 1 || seconds > TimeToLive.MAX_SECONDS) {
            String detail = TTL + " must be a whole number of seconds from 1 to " + TimeToLive.MAX_SECONDS + ", or "
                    + NEVER + ", not '" + String.join(", ", lines) + "'";
            throw text.contains(";")
                    ? ProblemKind.BAD_HEADER.failed(detail, "Only a PATCH with a body takes a mode. Leave it out.")
                    : ProblemKind.BAD_HEADER.failed(detail);
        }
        return seconds;
    }

    /**
     * Returns the new time to live for a renewal, a PATCH without a body that extends a value's expiry. A renewal can't
     * remove the expiry: for that the client must write the value again.
     *
     * @param bucketTtl the bucket's time to live in seconds; 0 if its values never expire
     */
    public static int renewedTtl(MultiMap headers, int bucketTtl) {
        int seconds = ttl(headers);
        if (seconds == TimeToLive.UNLIMITED) {
            throw ProblemKind.BAD_HEADER.failed(
                    "a renewal needs a number of seconds, not '" + NEVER + "'",
                    "To keep the value forever, write it again with " + TTL + ": " + NEVER + '.');
        }
        if (seconds == TimeToLive.BUCKET_DEFAULT && bucketTtl == 0) {
            throw ProblemKind.BAD_HEADER.failed(
                    "the renewal has no duration: the request has no " + TTL + ", and the bucket no ttlSeconds",
                    "Send " + TTL + " with a number of seconds, or set the bucket's ttlSeconds.");
        }
        return seconds;
    }

    /** Refuses a part of a value (RFC 9110, section 14.5), because it would replace the whole value. */
    public static void refuseRange(MultiMap headers) {
        if (headers.contains(HttpHeaders.CONTENT_RANGE)) {
            throw ProblemKind.BAD_HEADER.failed(
                    "a value can't be written in parts, as Content-Range says",
                    "Send the whole value, without Content-Range.");
        }
    }

    /**
     * Refuses a time to live that would have no effect, because the client must have meant something else.
     *
     * @param what the request, such as "a delete"
     */
    public static void refuseTtl(MultiMap headers, String what) {
        if (headers.contains(HeaderNames.TTL)) {
            throw ProblemKind.BAD_HEADER.failed(
                    what + " takes no " + TTL + ", because it sets no expiry",
                    "Leave it out. To change when a value expires, send it with a PUT or a PATCH.");
        }
    }

    public static void write(Reply reply, Content content) {
        content.userMetadata().forEach((name, value) -> reply.header(META + name, value));
        if (!content.encoding().isEmpty()) {
            reply.header("Content-Encoding", content.encoding());
        }
        expires(reply, content.expiresMillis());
    }

    /** @param expiresMillis 0 if the value never expires */
    public static void expires(Reply reply, long expiresMillis) {
        if (expiresMillis != 0) {
            reply.header(EXPIRES, instant(expiresMillis));
        }
    }

    public static String instant(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    private static void checkLength(String header, String value) {
        if (value.length() > MAX_TYPE_CHARACTERS) {
            throw ProblemKind.BAD_HEADER.exception(
                    header + " has " + value.length() + " characters; at most " + MAX_TYPE_CHARACTERS + " are allowed");
        }
    }

    public static CharSequence httpDate(long time) {
        return HttpDate.of(HybridLogicalClock.millis(time));
    }
}
