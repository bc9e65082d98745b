package dev.gramme.runtime.traffic;

import dev.gramme.api.KeyName;
import dev.gramme.api.cluster.Top;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.OrderedNumbers;
import dev.gramme.protocol.index.Entries;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The bucket, key or sorted record that an operation is about, under which {@code gramme top} counts and shows it. A
 * DynamoDB table is stored in a bucket with a generated name, and is shown under the table's name.
 *
 * @param key empty for a whole bucket
 * @param sort the sort key; empty unless the target is a sorted record
 */
public record Target(String bucket, Bytes key, Bytes sort) {
    /** Longer names are cut, which bounds a report. */
    private static final int MAX_NAME_BYTES = 1_024;

    /** Exceeds the decimal scale of any DynamoDB number. A sort key with a larger one is not shown as a number. */
    private static final int MAX_SCALE = 200;

    /** Returns null for an internal key. */
    public static @Nullable Target of(Key key) {
        return of(key.bucket(), key.name(), key.sort());
    }

    /** Returns null for internal keys. */
    public static @Nullable Target of(KeyRange range) {
        return of(range.bucket(), range.isOfOneKey() ? range.prefix() : Bytes.EMPTY, Bytes.EMPTY);
    }

    private static @Nullable Target of(String bucket, Bytes key, Bytes sort) {
        if (!Entries.isHidden(bucket)) {
            return new Target(bucket, cut(key), cut(sort));
        }
        // The keys of an index are parts of values, so they must not be shown.
        String indexed = Entries.indexedBucketOf(bucket);
        return indexed == null ? null : new Target(indexed, Bytes.EMPTY, Bytes.EMPTY);
    }

    private static Bytes cut(Bytes name) {
        return name.size() <= MAX_NAME_BYTES ? name : Bytes.of(Arrays.copyOf(name.array(), MAX_NAME_BYTES));
    }

    Top.Name name(Catalogue buckets) {
        String table = tableName(buckets);
        if (key.isEmpty()) {
            return new Top.Name(bucket, table, null, null, null, null);
        }
        KeyName name = KeyName.of(bucket, key.array(), sort.array());
        BigDecimal number = hasNumberAsSort(buckets) ? OrderedNumbers.numberOf(sort) : null;
        String sortText =
                number == null || Math.abs((long) number.scale()) > MAX_SCALE ? name.sort() : number.toPlainString();
        return new Top.Name(bucket, table, name.key(), name.keyBase64(), sortText, name.sortBase64());
    }

    /** Returns null unless the bucket is that of a table. */
    @Nullable
    String tableName(Catalogue buckets) {
        return TableBuckets.isReserved(bucket)
                ? TableBuckets.tableOf(bucket, () -> table(buckets).map(Table::name).stream())
                : null;
    }

    private boolean hasNumberAsSort(Catalogue buckets) {
        return !sort.isEmpty()
                && table(buckets)
                        .map(table -> table.key().range())
                        .filter(range -> range.type() == Value.Type.N)
                        .isPresent();
    }

    private Optional<Table> table(Catalogue buckets) {
        return Optional.ofNullable(buckets.get(bucket))
                .map(BucketProperties::table)
                .filter(definition -> !definition.isDeleted())
                .map(definition -> Table.parse(bucket, definition.text()));
    }
}
