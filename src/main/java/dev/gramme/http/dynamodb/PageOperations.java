package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Expressions;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.listing.IndexBuilds;
import dev.gramme.model.access.Permission;
import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.protocol.query.ItemPage;
import dev.gramme.protocol.query.StoredTable;
import dev.gramme.protocol.query.Walk;
import dev.gramme.protocol.query.Walks;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** DynamoDB's Query and Scan. This class validates a request, and an {@link ItemPage} reads its items. */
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
        for (KeyCondition condition : conditions) {
            // Permissions may be limited to some partition keys. A global index spans all of them, so it needs the
            // permission for the whole table (null).
            call.require(Permission.READ, table.name(), index != null && index.isGlobal() ? null : condition.hash());
        }
        return read(call, stored, asked, index, walks -> walks.query(conditions, asked.start(), backwards), isLastKey);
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

    private Uni<ObjectNode> read(
            Call call,
            StoredTable stored,
            PageParameters asked,
            @Nullable TableIndex index,
            Function<Walks, Walk> choice,
            Predicate<Item> isLastKey) {
        boolean needsItems = index != null && asked.needsMoreThan(index);
        Walk walk = choice.apply(new Walks(items.readerOf(stored), index, asked.isConsistent(), needsItems));
        PageAnswer answer = new PageAnswer(call, asked, stored.table(), index);
        ItemPage page = new ItemPage(stored.table(), index, walk, asked.filter(), asked.limit(), answer);
        Uni<ObjectNode> json =
                items.carryOut(page.read(call.memoryForReads()), call).map(full -> answer.json(full, isLastKey));
        return index == null ? json : whenBuilt(stored, index, json);
    }

    /** Reads the page if the index has been built in all partitions, and otherwise fails. It does not wait for that. */
    private Uni<ObjectNode> whenBuilt(StoredTable stored, TableIndex index, Uni<ObjectNode> page) {
        return builds.partitionsDone(stored.bucket().bucket(), stored.inBucket(index))
                .chain(done -> {
                    if (done < stored.partitions()) {
                        throw Refusal.invalid("Cannot read from backfilling global secondary index: " + index.name());
                    }
                    return page;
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
        return read(call, stored, asked, index, walks -> walks.scan(segment, segments, asked.start()), last -> false);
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
