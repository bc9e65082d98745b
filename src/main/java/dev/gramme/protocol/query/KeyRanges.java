package dev.gramme.protocol.query;

import dev.gramme.model.expression.Interval;
import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.table.ItemPositions;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.index.Entries;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Translates the key condition of a Query into the range of stored keys to list: either records in the table's bucket,
 * or entries in the hidden bucket of an index.
 *
 * <p>An item is stored under its partition key, as a record whose sort key is the item's, in an encoding that sorts
 * bytewise. An index entry is a record too. Its key is the index's partition key, and its sort key begins with the
 * index's sort key and goes on with the key of the item.
 */
final class KeyRanges {
    private KeyRanges() {}

    static KeyRange ofItems(StoredTable stored, KeyCondition condition, boolean backwards) {
        return inCollection(stored, condition, Interval.Cut::bytes, backwards);
    }

    /** Returns the {@linkplain ItemPositions positions} that a condition on a local index selects. */
    static KeyRange ofPositions(StoredTable stored, KeyCondition condition, boolean backwards) {
        return inCollection(
                stored,
                condition,
                cut -> cut.bytes() instanceof Bytes value ? ItemPositions.firstWith(value) : null,
                backwards);
    }

    private static KeyRange inCollection(
            StoredTable stored,
            KeyCondition condition,
            Function<Interval.Cut, @Nullable Bytes> bound,
            boolean backwards) {
        return KeyRange.ofRecords(
                stored.bucket().bucket(),
                Table.nameOf(condition.hash()),
                Objects.requireNonNull(bound.apply(condition.range().from())),
                bound.apply(condition.range().to()),
                backwards);
    }

    static KeyRange ofEntries(StoredTable stored, TableIndex index, KeyCondition condition, boolean backwards) {
        Bytes from = Objects.requireNonNull(firstEntryAbove(condition.range().from()));
        Bytes to = firstEntryAbove(condition.range().to());
        if (index.key().ranges().size() > 1) {
            // This index has a sort key of several attributes. A query fixes the first ones by equality and may bound
            // the next, so the bounds are prefixed with the fixed values. An entry stores all the attributes as one
            // field, which is escaped once more by joined().
            Bytes fixed = condition.fixed().stream().map(KeyRanges::beginningOf).reduce(Bytes.EMPTY, KeyRanges::concat);
            // Without an upper bound, the range must still end behind the entries that have the fixed values.
            Bytes end = to == null ? fixed.afterPrefix() : concat(fixed, to);
            // Without any lower bound this gives the bytes 0 1, which sort below the type tag of every entry.
            from = FullName.of(concat(fixed, from)).joined();
            to = end == null ? null : FullName.of(end).joined();
        }
        Bytes key = Entries.keyOf(condition.hashes().stream()
                .map(value -> Bytes.utf8(StoredItems.text(value)))
                .toList());
        return KeyRange.ofRecords(
                Entries.bucketOf(stored.bucket().bucket(), stored.inBucket(index)), key, from, to, backwards);
    }

    /**
     * Returns the lowest sort key of an entry above the cut; null if there is none. A <em>cut</em> is an end of the
     * condition's interval: just before or after a value, after all texts with a prefix, or, without a value, below or
     * above everything.
     */
    private static @Nullable Bytes firstEntryAbove(Interval.Cut cut) {
        Value.Scalar value = cut.value();
        if (value == null) {
            return cut.bytes();
        }
        return switch (cut.side()) {
            case BEFORE -> beginningOf(value);
            case AFTER -> beginningOf(value).afterPrefix();
            case AFTER_PREFIX ->
                Bytes.utf8(StoredItems.text(value)).afterPrefix() instanceof Bytes behind
                        ? Entries.beginningOfSortKeys(behind, /* isNumber= */ false)
                        : null;
        };
    }

    /** Returns the bytes with which the sort keys of all entries with this value begin. */
    private static Bytes beginningOf(Value.Scalar value) {
        return Entries.beginningOfSortKeys(Bytes.utf8(StoredItems.text(value)), value instanceof Value.Decimal);
    }

    private static Bytes concat(Bytes first, Bytes second) {
        return Bytes.of(ByteBuffer.allocate(first.size() + second.size())
                .put(first.array())
                .put(second.array())
                .array());
    }
}
