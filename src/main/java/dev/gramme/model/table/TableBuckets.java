package dev.gramme.model.table;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.request.Action;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Maps DynamoDB tables to the buckets that store them. A bucket is named {@code dynamodb.NAME.HASH.NUMBER}, followed by
 * {@code s} for a strong table or {@code w} for an always-writable one, whose items are CRDT documents. A long table
 * name is truncated, and the hash is that of the whole name.
 *
 * <p>Each new table of the same name gets a higher number, and thus an empty bucket. The items of a deleted table are
 * removed by a background delete, which is called <em>emptying</em> here.
 */
public final class TableBuckets {
    public static final String PREFIX = "dynamodb.";

    private static final int NAME_CHARACTERS = 28;
    private static final int HASH_BYTES = 8;
    private static final Pattern HASH = Pattern.compile("\\.[0-9a-f]{16}\\.");
    private static final Pattern OF_TABLE = Pattern.compile("dynamodb\\..{3,28}\\.[0-9a-f]{16}\\.[^.]*");

    /**
     * The number at the end of a bucket's name, in base 36. It can't begin with z, so that a higher one always exists.
     */
    private static final Pattern NUMBER = Pattern.compile(".*\\.([0-9a-y][0-9a-z]{5})[sw]");

    private static final int RADIX = 36;
    private static final int DIGITS = 6;

    private static final String EMPTYING = "table-";
    private static final Pattern ID_OF_EMPTYING = Pattern.compile(EMPTYING + "[0-9a-f]+");
    private static final Pattern KEY_OF_EMPTYING = Pattern.compile(ID_OF_EMPTYING.pattern() + "/[0-9a-f]{32}");

    private TableBuckets() {}

    /** Returns the beginning of the buckets of all tables with this name. */
    public static String prefix(String table) {
        return PREFIX + table.substring(0, Math.min(table.length(), NAME_CHARACTERS)) + '.' + hash(table) + '.';
    }

    /** Whether a bucket's name is reserved for a table, whether or not that exists. */
    public static boolean isReserved(String bucket) {
        return bucket.startsWith(PREFIX) && OF_TABLE.matcher(bucket).matches();
    }

    /** Whether this is the hidden bucket with the entries of a table's index. */
    public static boolean isOfIndex(String bucket) {
        return bucket.startsWith('#' + PREFIX);
    }

    /** Returns the table's bucket for that of one of its indexes, and any other bucket itself. */
    public static String ofItems(String bucket) {
        int end = isOfIndex(bucket) ? bucket.indexOf('#', 1) : -1;
        return end < 0 ? bucket : bucket.substring(1, end);
    }

    /** Returns the {@link #prefix} of a {@linkplain #isReserved reserved} name. */
    public static String prefixOf(String bucket) {
        return bucket.substring(0, bucket.lastIndexOf('.') + 1);
    }

    /** Returns the buckets with this prefix that hold a table, the oldest first. Only older versions make several. */
    public static List<BucketProperties> inUse(String prefix, Catalogue all) {
        return all.list(Catalogue.Kind.USED, prefix, Integer.MAX_VALUE).stream()
                .filter(bucket -> bucket.table() != null && bucket.bucket().indexOf('.', prefix.length()) < 0)
                .toList();
    }

    /** Returns the policy that the name of a table's bucket stands for. */
    public static ConflictPolicy policyOf(String bucket) {
        return bucket.endsWith("w") ? ConflictPolicy.MERGE : ConflictPolicy.STRONG;
    }

    /** Whether {@link #next} could have chosen this name for the table. */
    public static boolean fits(String bucket, Table table) {
        return prefixOf(bucket).equals(prefix(table.name()))
                && NUMBER.matcher(bucket).matches()
                && bucket.endsWith(table.isAlwaysWritable() ? "w" : "s");
    }

    /**
     * Returns the properties that follow from the definition of a table.
     *
     * @param isEmpty whether the bucket is new, so that its indexes are built
     */
    public static BucketProperties properties(String bucket, Table table, boolean isEmpty, int replicas) {
        ConflictPolicy policy = table.isAlwaysWritable() ? ConflictPolicy.MERGE : ConflictPolicy.STRONG;
        int majority = Ring.majorityOf(replicas);
        List<Index> indexes = table.indexes().stream()
                .map(index -> isEmpty ? index.inBucket().built() : index.inBucket())
                .toList();
        return BucketProperties.builder(bucket)
                .policy(policy)
                .quorums(majority, majority)
                .hasRecords(true)
                .indexes(Indexes.of(indexes))
                .stream(table.stream())
                .table(new TableDefinition(StoredItems.bytes(table.definition()).text(), false))
                .build();
    }

    /**
     * Names the bucket of a new table. The number is the present minute if it can be, so nodes need not remember
     * deleted tables forever.
     */
    public static String next(
            String table, boolean isAlwaysWritable, SortedMap<String, BucketProperties> all, long wallMillis) {
        String prefix = prefix(table);
        long number = TimeUnit.MILLISECONDS.toMinutes(wallMillis);
        for (var before = all.subMap(prefix, prefix + '~');
                !before.isEmpty();
                before = before.headMap(before.lastKey())) {
            Matcher last = NUMBER.matcher(before.lastKey());
            if (last.matches() && prefixOf(before.lastKey()).equals(prefix)) {
                number = Math.max(number, Long.parseLong(last.group(1), RADIX) + 1);
                break;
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
        // The longest name first, because that of one table may consist of another's name and hash.
        for (int end = bucket.lastIndexOf('.', last); end >= PREFIX.length(); end = bucket.lastIndexOf('.', end - 1)) {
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

    /** Names the background delete of a deleted table's items. Two tables may have been deleted at the same time. */
    public static String idOfEmptying(BucketProperties retired) {
        return EMPTYING + Long.toHexString(retired.time()) + hash(retired.bucket());
    }

    /** Whether a background delete has such an id. Those of clients are hashes. */
    public static boolean isIdOfEmptying(String id) {
        return ID_OF_EMPTYING.matcher(id).matches();
    }

    /** Whether a write belongs to such a delete, whose idempotency keys begin with its id. */
    public static boolean isOfEmptying(Action action) {
        return action instanceof Action.Put put
                && put.content().tombstone()
                && KEY_OF_EMPTYING.matcher(put.idempotencyKey().text()).matches();
    }

    static String hash(String name) {
        return HexFormat.of().formatHex(Bytes.utf8(name).sha256().array(), 0, HASH_BYTES);
    }
}
