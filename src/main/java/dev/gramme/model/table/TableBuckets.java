package dev.gramme.model.table;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.version.Bytes;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the buckets of tables: {@code dynamodb.NAME.HASH.NUMBER}, and a letter for the kind of table. The name is cut
 * if it is long, and the hash is of all of it. Each table of one name has a higher number than those before.
 */
public final class TableBuckets {
    public static final String PREFIX = "dynamodb.";

    private static final int NAME_CHARACTERS = 28;
    private static final int HASH_BYTES = 8;
    private static final Pattern HASH = Pattern.compile("\\.[0-9a-f]{16}\\.");
    private static final int RADIX = 36;
    private static final int DIGITS = 6;

    private TableBuckets() {}

    /** Returns the beginning of the buckets of all tables with this name. */
    public static String prefix(String table) {
        return PREFIX + table.substring(0, Math.min(table.length(), NAME_CHARACTERS)) + '.' + hash(table) + '.';
    }

    /** Returns the buckets that tables of this name have had, the oldest first. */
    public static List<BucketProperties> of(String table, SortedMap<String, BucketProperties> all) {
        String prefix = prefix(table);
        return all.subMap(prefix, prefix + '~').values().stream()
                .filter(bucket -> bucket.table() != null)
                .toList();
    }

    /**
     * Names the bucket of a new table. The number is the present minute if it can be, so two nodes that create the
     * table at the same time choose the same bucket, and nodes need not remember deleted tables for ever.
     */
    public static String next(
            String table, boolean isAlwaysWritable, SortedMap<String, BucketProperties> all, long wallMillis) {
        String prefix = prefix(table);
        long number = TimeUnit.MILLISECONDS.toMinutes(wallMillis);
        for (BucketProperties before : of(table, all)) {
            String digits = before.bucket().substring(prefix.length());
            if (digits.matches("[0-9a-z]{" + (DIGITS + 1) + "}")) {
                number = Math.max(number, Long.parseLong(digits, 0, DIGITS, RADIX) + 1);
            }
        }
        String digits = Long.toString(number, RADIX);
        return prefix + "0".repeat(Math.max(0, DIGITS - digits.length())) + digits + (isAlwaysWritable ? 'w' : 's');
    }

    /**
     * Returns the name of the table to which a bucket belongs, or else the bucket's own name.
     *
     * @param candidates a long name is cut in that of its bucket, so it can only be recognized. If it is none of these,
     *     the result is its beginning and a character that no name has
     */
    public static String tableOf(String bucket, Supplier<Stream<String>> candidates) {
        if (!bucket.startsWith(PREFIX)) {
            return bucket;
        }
        int last = PREFIX.length() + NAME_CHARACTERS;
        for (int end = bucket.indexOf('.', PREFIX.length());
                end >= 0 && end <= last;
                end = bucket.indexOf('.', end + 1)) {
            String name = bucket.substring(PREFIX.length(), end);
            if (bucket.startsWith(prefix(name))) {
                return name;
            }
            if (end == last && HASH.matcher(bucket).region(end, bucket.length()).lookingAt()) {
                return candidates
                        .get()
                        .filter(candidate -> candidate.startsWith(name) && bucket.startsWith(prefix(candidate)))
                        .findFirst()
                        .orElse(name + '…');
            }
        }
        return bucket;
    }

    static String hash(String name) {
        return HexFormat.of().formatHex(Bytes.utf8(name).sha256().array(), 0, HASH_BYTES);
    }
}
