package dev.gramme.http.dynamodb;

import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.index.Entries;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Translates the key condition of a Query into the range of stored keys to list: either records in the table's bucket,
 * or entries in the hidden bucket of an index.
 *
 * <p>An item is stored under its partition key, as a record whose sort key is the item's, in an encoding that sorts
 * bytewise. An index entry is a record too. Its key is the index's partition key, and its sort key begins with the
 * index's sort key and goes on with the key of the item. A condition computes its bounds from a
 * {@link KeyCondition.Order}, which says for each of the two layouts where a value's bytes begin and end.
 */
final class KeyRanges {
    /** The sort keys of a table's items. */
    private static final KeyCondition.Order OF_ITEMS = new KeyCondition.Order() {
        @Override
        public Bytes first(Value.Scalar value) {
            return value.ordered();
        }

        @Override
        public Bytes behind(Value.Scalar value) {
            return value.ordered().next();
        }

        @Override
        public @Nullable Bytes behindPrefix(Value.Scalar prefix) {
            return prefix.ordered().afterPrefix();
        }
    };

    /**
     * The sort keys of an index's entries. The value is only their beginning, so it stands for all with that prefix.
     */
    private static final KeyCondition.Order OF_ENTRIES = new KeyCondition.Order() {
        @Override
        public Bytes first(Value.Scalar value) {
            return Entries.beginningOfSortKeys(Bytes.utf8(StoredItems.text(value)), value instanceof Value.Decimal);
        }

        @Override
        public Bytes behind(Value.Scalar value) {
            return Objects.requireNonNull(first(value).afterPrefix());
        }

        @Override
        public @Nullable Bytes behindPrefix(Value.Scalar prefix) {
            Bytes behind = Bytes.utf8(StoredItems.text(prefix)).afterPrefix();
            return behind == null ? null : Entries.beginningOfSortKeys(behind, false);
        }
    };

    private KeyRanges() {}

    static KeyRange ofItems(StoredTable stored, KeyCondition condition, boolean backwards) {
        return KeyRange.ofRecords(
                stored.bucket().bucket(),
                Table.nameOf(condition.hash()),
                condition.from(OF_ITEMS),
                condition.to(OF_ITEMS),
                backwards);
    }

    static KeyRange ofEntries(StoredTable stored, TableIndex index, KeyCondition condition, boolean backwards) {
        Bytes from = condition.from(OF_ENTRIES);
        Bytes to = condition.to(OF_ENTRIES);
        if (index.key().ranges().size() > 1) {
            // This index has a sort key of several attributes. A query fixes the first ones by equality and may bound
            // the next, so the bounds are prefixed with the fixed values. An entry stores all the attributes as one
            // field, which is escaped once more by joined().
            Bytes fixed = condition.fixed().stream().map(OF_ENTRIES::first).reduce(Bytes.EMPTY, KeyRanges::concat);
            Bytes end = to == null ? fixed.afterPrefix() : concat(fixed, to);
            from = fixed.isEmpty() && from.isEmpty()
                    ? from
                    : FullName.of(concat(fixed, from)).joined();
            to = end == null ? null : FullName.of(end).joined();
        }
        Bytes key = Entries.keyOf(condition.hashes().stream()
                .map(value -> Bytes.utf8(StoredItems.text(value)))
                .toList());
        return KeyRange.ofRecords(
                Entries.bucketOf(stored.bucket().bucket(), stored.inBucket(index)), key, from, to, backwards);
    }

    private static Bytes concat(Bytes first, Bytes second) {
        return Bytes.of(ByteBuffer.allocate(first.size() + second.size())
                .put(first.array())
                .put(second.array())
                .array());
    }
}
