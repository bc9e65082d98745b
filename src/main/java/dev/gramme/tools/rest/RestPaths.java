package dev.gramme.tools.rest;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Percent-encodes names for the paths of the REST API. */
public final class RestPaths {
    private static final String PLAIN = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_~";

    private RestPaths() {}

    /** @param sort empty for the value of the key itself */
    public static String path(String place, String bucket, byte[] key, byte[] sort) {
        return "/v1/" + place + "/" + encodeBucket(bucket) + "/" + encode(key)
                + (sort.length == 0 ? "" : "/" + encode(sort));
    }

    /** Returns the path of a bucket's properties. */
    public static String bucketPath(String bucket) {
        return "/v1/buckets/" + encodeBucket(bucket);
    }

    /**
     * Encodes a bucket's name as a path segment. The server expects the letters, digits, dots, dashes and underscores
     * of a name unescaped.
     */
    public static String encodeBucket(String bucket) {
        return bucket.equals(".") || bucket.equals("..")
                ? encode(bucket)
                : encode(bucket).replace("%2E", ".");
    }

    /**
     * Encodes any text as one path segment. Dots are escaped too, because URI normalization would remove the segments
     * {@code .} and {@code ..}.
     */
    public static String encode(String segment) {
        return encode(segment.getBytes(StandardCharsets.UTF_8));
    }

    public static String encode(byte[] segment) {
        StringBuilder encoded = new StringBuilder();
        for (byte b : segment) {
            if (b > 0 && PLAIN.indexOf(b) >= 0) {
                encoded.append((char) b);
            } else {
                encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return encoded.toString();
    }
}
