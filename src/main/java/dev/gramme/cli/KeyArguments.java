package dev.gramme.cli;

import dev.gramme.api.KeyName;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The picocli mixin for {@code BUCKET KEY [--sort SORT]}, which names a key or one of the sorted records beneath it.
 * Its static methods percent-encode names for the paths of the REST API, and all commands use them.
 */
public final class KeyArguments {
    public static final String SORT_HELP = "Sort key of a record under KEY. The bucket must have records enabled.";

    private static final String PLAIN = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_~";

    @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket.")
    public String bucket = "";

    @Parameters(
            index = "1",
            paramLabel = "KEY",
            description = "The key, any text. It is percent-encoded automatically.")
    public String key = "";

    @Option(names = "--sort", paramLabel = "SORT", description = SORT_HELP)
    public @Nullable String sort;

    @Mixin
    public SortAsFlag sortAs = new SortAsFlag();

    /**
     * Returns the percent-encoded path {@code /v1/PLACE/BUCKET/KEY}, followed by {@code /SORT} for a record.
     *
     * @param place the resource, such as {@code kv} or {@code explain}
     */
    public String path(String place) {
        return path(place, bucket, utf8(key), utf8(sortKey()));
    }

    /** @param sort empty for the value of the key itself */
    public static String path(String place, String bucket, byte[] key, byte[] sort) {
        return "/v1/" + place + "/" + encodeBucket(bucket) + "/" + encode(key)
                + (sort.length == 0 ? "" : "/" + encode(sort));
    }

    /** Returns the path of a bucket's properties. */
    public static String bucketPath(String bucket) {
        return "/v1/buckets/" + encodeBucket(bucket);
    }

    public KeyName name() {
        return KeyName.of(bucket, utf8(key), utf8(sortKey()));
    }

    /** Returns the parts with slashes between them, for a message. */
    public String text() {
        return bucket + "/" + key + (sort == null ? "" : "/" + sortKey());
    }

    /** Empty for the value of the key itself. */
    private String sortKey() {
        if (sort == null && sortAs.isGiven()) {
            throw sortAs.usageError("--sort-as has nothing to convert. Name a record with --sort.");
        }
        String converted = sortAs.convert("--sort", sort);
        return converted == null ? "" : converted;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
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
        return encode(utf8(segment));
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
