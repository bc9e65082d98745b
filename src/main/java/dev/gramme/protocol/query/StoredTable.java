package dev.gramme.protocol.query;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.paging.ReadFailedException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table's definition together with the bucket that stores its items. It maps items to their keys in the store, and
 * to their index entries. An entry is a key in an index's hidden bucket, made of the indexed attributes and the item's
 * key.
 *
 * @param partitions Q, the number of partitions of the ring
 */
public record StoredTable(Table table, BucketProperties bucket, int partitions) {
    /** Decoding a smaller item takes so little memory that it is not estimated. */
    private static final int UNWEIGHED_BYTES = 16 << 10;

    public Key keyOf(Item item) {
        return Key.of(bucket.bucket(), table.nameOf(item), partitions);
    }

    /** Returns the memory that it takes to decode these items one at a time. */
    public static long bytesToDecode(Stream<Bytes> items) {
        return items.filter(json -> json.size() > UNWEIGHED_BYTES)
                .mapToLong(StoredItems::weight)
                .max()
                .orElse(0);
    }

    static void reserveToDecode(Stream<Bytes> items, Reservation memory) {
        ReadFailedException.reserve(memory, bytesToDecode(items));
    }

    /** Returns the items of a listing with values. They are decoded when they are taken. */
    Stream<Item> itemsIn(List<ListOutcome.Entry> entries, Reservation memory) {
        List<Bytes> found = entries.stream()
                .map(entry -> Objects.requireNonNull(entry.value()).latestValue())
                .toList();
        reserveToDecode(found.stream(), memory);
        return found.stream().map(table::itemIn).filter(Objects::nonNull);
    }

    /** Returns the bucket's index that implements an index of the table. */
    public Index inBucket(TableIndex index) {
        Index known = bucket.indexes().named(index.inBucket().name());
        if (known == null) {
            throw Refusal.invalid("The bucket " + bucket.bucket() + " has lost the index " + index.name()
                    + ": delete it and create it again");
        }
        return known;
    }

    /** Returns the entries that an item has in these indexes of the bucket. */
    public Set<Key> entriesOf(Item item, List<Index> indexes) {
        // Entries are computed from a stored version, so the item is wrapped in one. Its dot and time are dummies,
        // because only the entries' keys are used.
        Version version = new Version(
                new Dot(1, 1),
                1,
                Content.value(StoredItems.encode(item.only(indexedNames())), StoredItems.CONTENT_TYPE));
        return Entries.of(keyOf(item), Register.alone(version), indexes, partitions)
                .keySet();
    }

    /** Returns null if the item is not in the index. */
    @Nullable
    Key entryOf(Item item, TableIndex index) {
        return entriesOf(item, List.of(inBucket(index))).stream().findFirst().orElse(null);
    }

    private List<String> indexedNames() {
        return table.indexes().stream()
                .flatMap(index -> index.key().names().stream())
                .toList();
    }
}
