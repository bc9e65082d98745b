package dev.gramme.http;

import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.beans.Buckets;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The bucket and the key of a request, read from the request line before any framework decodes or normalises the path.
 *
 * <p>The path is {@code /v1/kv/BUCKET/KEY}, or {@code /v1/kv/BUCKET/KEY/SORT} for a record, which is a value stored
 * under a key and a sort key. A key may hold any bytes, so a router that resolves {@code ..} or decodes {@code %2F}
 * would change it.
 *
 * @param uri the request target as the client sent it, also where the request was rerouted
 * @param area the part of the path before the bucket: {@link #KV} or {@link #EXPLAIN}
 * @param name the key's bytes; null if the path ends with the bucket
 * @param sort the sort key's bytes; null if there is none, and empty if the path ends with a slash
 * @param normalised whether the path has nothing that a router would change, so that it reaches its resource as it is
 */
public record KeyPath(
        String uri,
        String area,
        String bucket,
        @Nullable Bytes name,
        @Nullable Bytes sort,
        boolean normalised) {
    public static final String KV = "/v1/kv/";
    static final String EXPLAIN = "/v1/explain/";
    static final int MAX_BUCKET_CHARACTERS = 64;
    private static final String SLASH = "the key contains a slash that is not percent-encoded";

    /**
     * Reads bucket and key from a request target.
     *
     * @param uri in origin form or absolute form
     * @return null if the path belongs to neither area
     * @throws ProblemException if the bucket or the key is not valid
     */
    static @Nullable KeyPath parse(String uri, int maxKeyBytes) {
        int start = pathStart(uri);
        String area = uri.startsWith(KV, start) ? KV : uri.startsWith(EXPLAIN, start) ? EXPLAIN : null;
        if (area == null) {
            return null;
        }
        int from = start + area.length();
        int end = pathEnd(uri, from);
        int slash = uri.indexOf('/', from);
        boolean alone = slash < 0 || slash >= end;
        String segment = uri.substring(from, alone ? end : slash);
        String bucket = decodeBucketName(segment);
        if (alone) {
            return new KeyPath(uri, area, bucket, null, null, bucket.equals(segment));
        }
        int second = uri.indexOf('/', slash + 1);
        int keyEnd = second < 0 ? end : Math.min(second, end);
        if (keyEnd == slash + 1) {
            throw ProblemKind.BAD_KEY.exception("the key is empty");
        }
        Segment key = Segment.decode("key", uri, slash + 1, keyEnd, maxKeyBytes);
        Segment sort = keyEnd == end ? null : Segment.decode("sort key", uri, keyEnd + 1, end, maxKeyBytes);
        boolean normalised = bucket.equals(segment) && key.normalised && (sort == null || sort.normalised);
        return new KeyPath(uri, area, bucket, key.bytes, sort == null ? null : sort.bytes, normalised);
    }

    /** Decodes and checks a bucket's name from a URI. Clients may escape characters that need no escape. */
    public static String decodeBucketName(String segment) {
        if (segment.indexOf('%') < 0) {
            return checkBucketName(segment);
        }
        StringBuilder name = new StringBuilder(segment.length());
        for (int i = 0; i < segment.length(); i++) {
            boolean escape = segment.charAt(i) == '%';
            name.append(escape ? (char) escaped(segment, i, segment.length()) : segment.charAt(i));
            i += escape ? 2 : 0;
        }
        return checkBucketName(name.toString());
    }

    /** @throws ProblemException if this can't be a bucket's name */
    public static String checkBucketName(String name) {
        boolean allowed = !name.isEmpty() && name.length() <= MAX_BUCKET_CHARACTERS;
        for (int i = 0; allowed && i < name.length(); i++) {
            allowed = isUnreserved(name.charAt(i)) && name.charAt(i) != '~';
        }
        // Clients and proxies resolve the path segments "." and "..", so such a bucket could not be reached.
        if (!allowed || name.equals(".") || name.equals("..")) {
            throw ProblemKind.BAD_BUCKET.exception("'" + abbreviated(name) + "' is not a valid bucket name");
        }
        return name;
    }

    /** Whether the path names the records of a key: it ends with a slash behind the key. */
    public boolean isRange() {
        return sort != null && sort.isEmpty();
    }

    /** @throws ProblemException if the path names no single value */
    public Key key(Buckets buckets) {
        if (name == null) {
            throw ProblemKind.BAD_KEY.exception("the path has no key");
        }
        if (sort == null) {
            return new Key(bucket, name);
        }
        Bytes first = keyOfRecords(buckets);
        if (sort.isEmpty()) {
            throw ProblemKind.BAD_KEY.exception(
                    "the sort key is empty",
                    "Name a record as KEY/SORT, and the value of the key itself without a slash.");
        }
        return Key.of(bucket, new FullName(first, sort), buckets.partitions());
    }

    /**
     * Returns the key of a path that goes on after it, with a sort key or a final slash.
     *
     * @throws ProblemException if the bucket has no records
     */
    public Bytes keyOfRecords(Buckets buckets) {
        if (!buckets.properties(bucket).hasRecords()) {
            throw noRecords(
                    ProblemKind.BAD_KEY, bucket, isRange() ? "a slash after a key refers to its records" : SLASH);
        }
        return Objects.requireNonNull(name);
    }

    /** @param what begins the message, and says how the request refers to records */
    public static ProblemException noRecords(ProblemKind kind, String bucket, String what) {
        return kind.exception(
                what + ", and the bucket " + bucket + " has no records",
                "In a path, write a slash of a key as %2F. To enable records, PUT {\"records\":true} to /v1/buckets/"
                        + bucket + " first.");
    }

    /** A decoded segment of the path, and whether a router leaves it as it is. */
    private record Segment(Bytes bytes, boolean normalised) {
        static Segment decode(String what, String uri, int from, int end, int maxBytes) {
            byte[] bytes = new byte[end - from];
            int size = 0;
            boolean normalised = true;
            for (int i = from; i < end; size++) {
                char c = uri.charAt(i);
                if (c == '%') {
                    bytes[size] = (byte) escaped(uri, i, end);
                    // A router could take a decoded dot, slash or semicolon for a part of the path's syntax.
                    normalised &= bytes[size] != '.' && bytes[size] != '/' && bytes[size] != ';' && bytes[size] > ' ';
                    i += 3;
                } else {
                    bytes[size] = literal(c);
                    normalised &= isUnreserved(c) || "!$&'()*+,=:@".indexOf(c) >= 0;
                    i++;
                }
            }
            if (size > maxBytes) {
                throw ProblemKind.KEY_TOO_LONG.exception(
                        "the " + what + " has " + size + " bytes; at most " + maxBytes + " are allowed");
            }
            return new Segment(
                    Bytes.of(size == bytes.length ? bytes : Arrays.copyOf(bytes, size)),
                    normalised && !isDotSegment(bytes, size));
        }
    }

    private static boolean isDotSegment(byte[] bytes, int size) {
        return (size == 1 || size == 2) && bytes[0] == '.' && bytes[size - 1] == '.';
    }

    private static byte literal(char c) {
        if (c == '/') {
            throw ProblemKind.BAD_KEY.exception(SLASH);
        }
        if (c > 0xFF) {
            throw ProblemKind.BAD_KEY.exception("the key contains a character that is not percent-encoded");
        }
        // The server decodes the request line as ISO-8859-1, so one character here is one byte.
        return (byte) c;
    }

    private static int escaped(String uri, int at, int end) {
        int high = at + 2 < end ? Character.digit(uri.charAt(at + 1), 16) : -1;
        int low = at + 2 < end ? Character.digit(uri.charAt(at + 2), 16) : -1;
        if (high < 0 || low < 0) {
            throw ProblemKind.BAD_KEY.exception("two hexadecimal digits must follow each percent sign");
        }
        return high << 4 | low;
    }

    /** @throws ProblemException if a router could not decode the path of a request outside the two areas */
    static void checkEscapes(String uri) {
        int start = pathStart(uri);
        int end = pathEnd(uri, start);
        for (int i = uri.indexOf('%', start); i >= 0 && i < end; i = uri.indexOf('%', i + 1)) {
            if (Character.digit(i + 1 < end ? uri.charAt(i + 1) : '%', 16) < 0
                    || Character.digit(i + 2 < end ? uri.charAt(i + 2) : '%', 16) < 0) {
                throw ProblemKind.BAD_REQUEST.exception(
                        "in the path, two hexadecimal digits must follow each percent sign");
            }
        }
    }

    /** In the absolute form (RFC 9112, section 3.2.2) the path starts after the authority. */
    private static int pathStart(String uri) {
        if (uri.startsWith("/")) {
            return 0;
        }
        int authority = uri.indexOf("://");
        int path = authority < 0 ? -1 : uri.indexOf('/', authority + 3);
        return path < 0 ? uri.length() : path;
    }

    private static int pathEnd(String uri, int from) {
        int query = uri.indexOf('?', from);
        int fragment = uri.indexOf('#', from);
        int end = query < 0 ? uri.length() : query;
        return fragment < 0 ? end : Math.min(end, fragment);
    }

    private static boolean isUnreserved(char c) {
        return c >= 'a' && c <= 'z'
                || c >= 'A' && c <= 'Z'
                || c >= '0' && c <= '9'
                || c == '.'
                || c == '-'
                || c == '_'
                || c == '~';
    }

    private static String abbreviated(String name) {
        String cut = name.length() <= 80 ? name : name.substring(0, 80) + "…";
        return new String(cut.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }
}
