package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Expressions;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.listing.IndexBuilds;
import dev.gramme.http.listing.ListPosition;
import dev.gramme.model.access.Permission;
import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Interval;
import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemPositions;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.protocol.index.Entries;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * DynamoDB's Query and Scan. This class validates a request and chooses the {@link Walk} from which a {@link Page}
 * builds the answer:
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
@Singleton
class PageOperations implements Operations {
    private static final int MAX_SEGMENTS = 1_000_000;

    private final Tables tables;
    private final ItemStore items;
    private final IndexBuilds builds;

    PageOperations(Tables tables, ItemStore items, IndexBuilds builds) {
        this.tables = tables;
        this.items = items;
        this.builds = builds;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of("Query", this::query, "Scan", this::scan);
    }

    private Uni<ObjectNode> query(Call call) {
        String name = call.tableName();
        boolean backwards = !call.input().get("ScanIndexForward").flag(true);
        PageParameters asked = PageParameters.of(call.input(), /* isQuery= */ true);
        StoredTable stored = tables.require(call, name);
        TableIndex index = asked.indexIn(stored.table());
        KeySchema key = index == null ? stored.table().key() : index.key();
        KeyCondition condition = KeyCondition.of(asked.keyTests(), key);
        checkFilter(asked, key, call.input().has(Expressions.FILTER) ? "Filter Expression" : "QueryFilter");
        asked.paths().forEach(path -> path.checkAgainst(stored.table()));
        Item start = asked.start();
        if (start != null && !condition.holdsFor(start)) {
            throw Refusal.invalid(
                    condition.hash().equals(key.hash().of(start))
                            ? "The provided starting key does not match the range key predicate"
                            : "The provided starting key is outside query boundaries based on provided conditions");
        }
        if (start != null && index == null && key.range() == null) {
            throw Refusal.invalid("The query can return at most one row and cannot be restarted");
        }
        // A table without sort keys has one item for a partition key, so no page follows.
        return query(call, stored, asked, List.of(condition), backwards, last -> index == null && key.range() == null);
    }

    /** Reads a page of the items of several conditions, one after the other. None may end before the starting key. */
    Uni<ObjectNode> query(
            Call call,
            StoredTable stored,
            PageParameters asked,
            List<KeyCondition> conditions,
            boolean backwards,
            Predicate<Item> isLastKey) {
        Table table = stored.table();
        TableIndex index = asked.indexIn(table);
        if (index != null) {
            asked.checkFilterOfQuery(index);
        }
        List<Supplier<Walk>> walks = new ArrayList<>();
        for (KeyCondition condition : conditions) {
            // Permissions may be limited to some partition keys. A global index spans all of them, so it needs the
            // permission for the whole table (null).
            call.require(Permission.READ, table.name(), index != null && index.isGlobal() ? null : condition.hash());
            Item start = asked.start() instanceof Item last && condition.holdsFor(last) ? last : null;
            if (condition.range().isEmpty()) {
                continue;
            }
            if (index == null) {
                walks.add(() -> collection(stored, condition, start, backwards, asked.isConsistent()));
            } else if (asked.isConsistent()) {
                walks.add(() -> sorted(stored, condition, start, backwards));
            } else {
                walks.add(() -> new IndexWalk(
                        items,
                        stored,
                        index,
                        firstEntry(stored, index, condition, start, backwards),
                        condition::holdsFor,
                        asked.needsMoreThan(index)));
            }
        }
        Page page = new Page(call, asked, table, index, new ChainedWalk(walks), isLastKey);
        return index == null ? page.read() : whenBuilt(stored, index, page);
    }

    private static ListPosition firstEntry(
            StoredTable stored, TableIndex index, KeyCondition condition, @Nullable Item start, boolean backwards) {
        KeyRange all = KeyRanges.ofEntries(stored, index, condition, backwards);
        return first(
                start == null
                        ? all
                        : all.behind(Objects.requireNonNull(stored.entryOf(start, index))
                                .fullName()),
                stored);
    }

    /** Walks the items that a condition selects in a local index, consistently. */
    Walk sorted(StoredTable stored, KeyCondition condition, @Nullable Item start, boolean backwards) {
        String attribute = condition.key().names().getLast();
        Function<Item, @Nullable FullName> positionOf =
                item -> ItemPositions.of(stored.table().nameOf(item), item, attribute);
        KeyRange all = KeyRanges.ofPositions(stored, condition, backwards);
        KeyRange range = start == null ? all : all.behind(Objects.requireNonNull(positionOf.apply(start)));
        KeyCondition whole = new KeyCondition(stored.table().key(), condition.hashes(), Interval.ALL);
        Supplier<Walk> scan =
                () -> collection(stored, whole, /* start= */ null, /* backwards= */ false, /* isConsistent= */ true);
        return new LocalIndexWalk(items, stored, attribute, range, rest -> new SortingWalk(scan, positionOf, rest));
    }

    private static void checkFilter(PageParameters asked, KeySchema key, String parameter) {
        Optional.ofNullable(asked.filter()).stream()
                .flatMap(Condition::tests)
                .flatMap(Condition.Test::attributes)
                .filter(key.names()::contains)
                .findFirst()
                .ifPresent(attribute -> {
                    throw Refusal.invalid(parameter
                            + " can only contain non-primary key attributes: Primary key attribute: " + attribute);
                });
    }

    /** Yields the item with this key, if there is one. */
    private Walk only(StoredTable stored, Key key, boolean isConsistent) {
        return new Walk() {
            @Override
            public Uni<Stream<Item>> next(int wanted, Reservation memory) {
                return items.get(stored, key, isConsistent, memory).map(Optional::stream);
            }

            @Override
            public boolean isOver() {
                return true;
            }
        };
    }

    /** Walks the items of one partition key, which DynamoDB calls an item collection. */
    private Walk collection(
            StoredTable stored, KeyCondition condition, @Nullable Item start, boolean backwards, boolean isConsistent) {
        Item named = condition.constants();
        if (stored.table().key().isIn(named)) {
            return start == null ? only(stored, stored.keyOf(named), isConsistent) : new ChainedWalk(List.of());
        }
        KeyRange all = KeyRanges.ofItems(stored, condition, backwards);
        return new TableWalk(
                items,
                stored,
                first(start == null ? all : all.behind(stored.table().nameOf(start)), stored),
                isConsistent);
    }

    private static ListPosition first(KeyRange range, StoredTable stored) {
        return ListPosition.first(range, Page.MAX_STEP, true, RequestOptions.DEFAULT, stored.partitions());
    }

    /** Reads the page if the index has been built in all partitions, and otherwise fails. It does not wait for that. */
    private Uni<ObjectNode> whenBuilt(StoredTable stored, TableIndex index, Page page) {
        return builds.partitionsDone(stored.bucket().bucket(), stored.inBucket(index))
                .chain(done -> {
                    if (done < stored.partitions()) {
                        throw Refusal.invalid("Cannot read from backfilling global secondary index: " + index.name());
                    }
                    return page.read();
                });
    }

    private Uni<ObjectNode> scan(Call call) {
        String name = call.tableName();
        int segments = (int) call.input().get("TotalSegments").number(1, MAX_SEGMENTS, 1);
        int segment = (int) call.input().get("Segment").number(0, MAX_SEGMENTS - 1, 0);
        PageParameters asked = PageParameters.of(call.input(), /* isQuery= */ false);
        checkSegment(call.input(), segment, segments);
        return scan(call, tables.require(call, name), asked, segment, segments);
    }

    Uni<ObjectNode> scan(Call call, StoredTable stored, PageParameters asked, int segment, int segments) {
        call.require(Permission.READ, stored.table().name(), null);
        TableIndex index = asked.indexIn(stored.table());
        asked.paths().forEach(path -> path.checkAgainst(stored.table()));
        // The entries of a local index may lag, so a consistent scan takes the items of the table that belong to it.
        TableIndex listed = asked.isConsistent() ? null : index;
        String bucket = listed == null
                ? stored.bucket().bucket()
                : Entries.bucketOf(stored.bucket().bucket(), stored.inBucket(listed));
        ListPosition position =
                first(KeyRange.all(bucket).in(stored.bucket()), stored).part(segment, segments);
        Item start = asked.start();
        if (start != null) {
            Key last = listed == null ? stored.keyOf(start) : Objects.requireNonNull(stored.entryOf(start, listed));
            int partition = last.token().partition(stored.partitions());
            if (!position.isYetToList(partition, last.fullName())) {
                throw Refusal.invalid(
                        "The provided starting key is invalid: Invalid ExclusiveStartKey. Please use ExclusiveStartKey with correct Segment. TotalSegments: "
                                + segments + " Segment: " + segment);
            }
            position = position.behind(partition, last.fullName());
        }
        Walk walk = listed == null
                ? new TableWalk(items, stored, position, asked.isConsistent())
                : new IndexWalk(items, stored, listed, position, item -> true, asked.needsMoreThan(listed));
        Page page = new Page(call, asked, stored.table(), index, walk, last -> false);
        return index == null ? page.read() : whenBuilt(stored, index, page);
    }

    private static void checkSegment(Input input, int segment, int segments) {
        if (input.has("Segment") != input.has("TotalSegments")) {
            throw Refusal.invalid(
                    input.has("Segment")
                            ? "The TotalSegments parameter is required but was not present in the request when Segment parameter is present"
                            : "The Segment parameter is required but was not present in the request when parameter TotalSegments is present");
        }
        if (segment >= segments) {
            throw Refusal.invalid(
                    "The Segment parameter is zero-based and must be less than parameter TotalSegments: Segment: "
                            + segment + " is not less than TotalSegments: " + segments);
        }
    }
}
