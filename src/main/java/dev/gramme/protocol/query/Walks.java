package dev.gramme.protocol.query;

import dev.gramme.model.expression.Interval;
import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemPositions;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.TableIndex;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.paging.ListPosition;
import dev.gramme.protocol.paging.Reading;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the {@link Walk} of a Query or Scan, which begins after the key {@code start} if there is one:
 *
 * <ul>
 *   <li>{@link TableWalk} for the table itself, and for a consistent scan of a local index;
 *   <li>{@link LocalIndexWalk} for a consistent query of a local index;
 *   <li>{@link IndexWalk} for all other reads of an index.
 * </ul>
 *
 * <p>In the store, an item's partition key ({@code hash}) is a key, and its sort key ({@code range}) names a record
 * beneath that key. A local index has the table's partition key, and a global one has its own.
 */
public final class Walks {
    private final TableReader items;
    private final StoredTable stored;
    private final @Nullable TableIndex index;
    private final boolean isConsistent;
    private final boolean needsItems;

    /**
     * @param index null for the table itself
     * @param needsItems whether the request wants attributes that the index does not project
     */
    public Walks(TableReader items, @Nullable TableIndex index, boolean isConsistent, boolean needsItems) {
        this.items = items;
        this.stored = items.stored();
        this.index = index;
        this.isConsistent = isConsistent;
        this.needsItems = needsItems;
    }

    /**
     * Walks the items of several conditions, one after the other. The caller leaves out those that earlier pages have
     * finished, so {@code start} matters only to the condition that it fulfils.
     */
    public Walk query(List<KeyCondition> conditions, @Nullable Item start, boolean backwards) {
        return new ChainedWalk(conditions.stream()
                .filter(condition -> !condition.range().isEmpty())
                .<Supplier<Walk>>map(condition ->
                        () -> matching(condition, start != null && condition.holdsFor(start) ? start : null, backwards))
                .toList());
    }

    /** @throws Refusal if {@code start} lies in another segment */
    public Walk scan(int segment, int segments, @Nullable Item start) {
        // The entries of a local index may lag, so a consistent scan takes the items of the table that belong to it.
        TableIndex scannedIndex = isConsistent ? null : index;
        String bucket = scannedIndex == null
                ? stored.bucket().bucket()
                : Entries.bucketOf(stored.bucket().bucket(), stored.inBucket(scannedIndex));
        ListPosition position = first(KeyRange.all(bucket).in(stored.bucket())).part(segment, segments);
        if (start != null) {
            Key last = scannedIndex == null
                    ? stored.keyOf(start)
                    : Objects.requireNonNull(stored.entryOf(start, scannedIndex));
            int partition = last.token().partition(stored.partitions());
            if (!position.isYetToList(partition, last.fullName())) {
                throw Refusal.invalid(
                        "The provided starting key is invalid: Invalid ExclusiveStartKey. Please use ExclusiveStartKey with correct Segment. TotalSegments: "
                                + segments + " Segment: " + segment);
            }
            position = position.behind(partition, last.fullName());
        }
        return scannedIndex == null
                ? new TableWalk(items, position, isConsistent)
                : new IndexWalk(items, scannedIndex, position, item -> true, needsItems);
    }

    private Walk matching(KeyCondition condition, @Nullable Item start, boolean backwards) {
        if (index == null) {
            return collection(condition, start, backwards);
        }
        return isConsistent
                ? inLocalIndex(condition, start, backwards)
                : new IndexWalk(
                        items, index, firstEntry(index, condition, start, backwards), condition::holdsFor, needsItems);
    }

    private ListPosition firstEntry(TableIndex index, KeyCondition condition, @Nullable Item start, boolean backwards) {
        KeyRange all = KeyRanges.ofEntries(stored, index, condition, backwards);
        return first(
                start == null
                        ? all
                        : all.behind(Objects.requireNonNull(stored.entryOf(start, index))
                                .fullName()));
    }

    /** Walks the items that a condition selects in a local index, consistently. */
    private Walk inLocalIndex(KeyCondition condition, @Nullable Item start, boolean backwards) {
        String attribute = condition.key().names().getLast();
        Function<Item, @Nullable FullName> positionOf =
                item -> ItemPositions.of(stored.table().nameOf(item), item, attribute);
        KeyRange all = KeyRanges.ofPositions(stored, condition, backwards);
        KeyRange range = start == null ? all : all.behind(Objects.requireNonNull(positionOf.apply(start)));
        KeyCondition whole = new KeyCondition(stored.table().key(), condition.hashes(), Interval.ALL);
        Supplier<Walk> scan = () -> collection(whole, /* start= */ null, /* backwards= */ false);
        return new LocalIndexWalk(items, attribute, range, rest -> new SortingWalk(scan, positionOf, rest));
    }

    /** Yields the item with this key, if there is one. */
    private Walk singleItem(Key key) {
        return new Walk() {
            @Override
            public Reading<Stream<Item>> next(int wanted, Reservation memory) {
                return items.get(key, isConsistent, memory).map(Optional::stream);
            }

            @Override
            public boolean isOver() {
                return true;
            }
        };
    }

    /** Walks the items of one partition key, which DynamoDB calls an item collection. */
    private Walk collection(KeyCondition condition, @Nullable Item start, boolean backwards) {
        Item fixedAttributes = condition.constants();
        if (stored.table().key().isIn(fixedAttributes)) {
            // The condition names a single item. If the request continues after a start key, an earlier page has
            // examined that item already.
            return start == null ? singleItem(stored.keyOf(fixedAttributes)) : new ChainedWalk(List.of());
        }
        KeyRange all = KeyRanges.ofItems(stored, condition, backwards);
        return new TableWalk(
                items, first(start == null ? all : all.behind(stored.table().nameOf(start))), isConsistent);
    }

    private ListPosition first(KeyRange range) {
        return ListPosition.first(
                range, ItemPage.MAX_STEP, /* values= */ true, RequestOptions.DEFAULT, stored.partitions());
    }
}
