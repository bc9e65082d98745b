package dev.gramme.http.dynamodb;

import dev.gramme.http.dynamodb.request.Capacity;
import dev.gramme.http.dynamodb.request.Expressions;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.LegacyParameters;
import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.expression.Path;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.table.WireItems;
import dev.gramme.protocol.query.ItemPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parsed parameters of DynamoDB's Query and Scan. {@link #of} checks their form, and {@link #indexIn} checks them
 * against the table. Filters and projections may come as expressions, or as the older parameters that DynamoDB had
 * before those, such as QueryFilter.
 *
 * @param indexName empty for the table itself
 * @param keyTests the comparisons of a query's key condition, by attribute name; empty for a scan
 * @param select the parameter Select, such as COUNT; empty if it is not given
 * @param start the ExclusiveStartKey, after which the page begins; null for the first page
 */
record PageParameters(
        String indexName,
        Map<String, Condition.Test> keyTests,
        @Nullable Condition filter,
        @Nullable Projection projection,
        String select,
        long limit,
        boolean isConsistent,
        @Nullable Item start,
        Capacity.Wanted capacity) {
    private static final String SPECIFIC = "SPECIFIC_ATTRIBUTES";
    private static final String PROJECTED = "ALL_PROJECTED_ATTRIBUTES";
    private static final String ALL = "ALL_ATTRIBUTES";
    private static final String COUNT = "COUNT";

    static PageParameters of(Input input, boolean isQuery) {
        String indexName = input.get("IndexName").name().text();
        String select = input.get("Select").oneOf(SPECIFIC, COUNT, ALL, PROJECTED);
        Capacity.Wanted capacity = Capacity.Wanted.of(input);
        long limit = (isQuery ? input.terse() : input).get("Limit").number(1, Long.MAX_VALUE, Long.MAX_VALUE);
        boolean isConsistent = input.get("ConsistentRead").flag(false);
        input.check();
        String olderFilter = isQuery ? "QueryFilter" : "ScanFilter";
        List<String> older =
                new ArrayList<>(List.of(LegacyParameters.ATTRIBUTES, olderFilter, LegacyParameters.JOINED_BY));
        // Older parameters may not be mixed with expressions. KeyConditions is the exception: it conflicts only with
        // KeyConditionExpression.
        if (isQuery && input.has(Expressions.KEY_CONDITION)) {
            older.add(LegacyParameters.KEY_CONDITIONS);
        }
        Expressions expressions = new Expressions(
                input,
                older,
                isQuery
                        ? List.of(Expressions.PROJECTION, Expressions.FILTER, Expressions.KEY_CONDITION)
                        : List.of(Expressions.PROJECTION, Expressions.FILTER));
        Map<String, Condition.Test> keyTests = isQuery ? expressions.keyCondition() : Map.of();
        if (indexName.isEmpty()) {
            KeyCondition.checkCount(keyTests.size(), 2);
        }
        Condition filter = expressions.condition(Expressions.FILTER, olderFilter);
        Projection projection = expressions.projection();
        expressions.checkAllUsed();
        checkSelect(select, input, isQuery);
        Input.Member start = input.get("ExclusiveStartKey");
        return new PageParameters(
                indexName,
                keyTests,
                filter,
                projection,
                select,
                limit,
                isConsistent,
                start.isGiven() ? WireItems.item(start.json()) : null,
                capacity);
    }

    private static void checkSelect(String select, Input input, boolean isQuery) {
        String named = input.has(Expressions.PROJECTION)
                ? Expressions.PROJECTION
                : input.has(LegacyParameters.ATTRIBUTES) ? LegacyParameters.ATTRIBUTES : "";
        if (select.equals(SPECIFIC) && named.isEmpty()) {
            throw Refusal.invalid(
                    "Must specify the AttributesToGet or ProjectionExpression when choosing to get " + SPECIFIC);
        }
        if (!select.isEmpty() && !select.equals(SPECIFIC) && !named.isEmpty()) {
            throw Refusal.invalid("Cannot specify the " + named + " when choosing to get "
                    + (select.equals(COUNT) ? "only the Count" : select));
        }
        if (select.equals(PROJECTED) && !input.has("IndexName")) {
            throw Refusal.invalid(PROJECTED + " can be used only when " + (isQuery ? "Querying" : "Scanning")
                    + " using an IndexName");
        }
    }

    boolean onlyCounts() {
        return select.equals(COUNT);
    }

    boolean wantsAllAttributes() {
        return select.equals(ALL);
    }

    /** Returns the paths that the projection and the filter read. */
    Stream<Path> paths() {
        return Stream.concat(shownPaths(), filteredPaths());
    }

    /** Whether DynamoDB would fetch each item from the table, because a local index lacks attributes. */
    boolean needsMoreThan(TableIndex index) {
        return index.projected() != null
                && (wantsAllAttributes() || !missingIn(index, shownPaths()).isEmpty());
    }

    private Stream<Path> shownPaths() {
        return projection == null ? Stream.empty() : projection.paths().stream();
    }

    private Stream<Path> filteredPaths() {
        return filter == null ? Stream.empty() : filter.paths();
    }

    private static List<String> missingIn(TableIndex index, Stream<Path> paths) {
        Set<String> projected = index.projected();
        return paths.map(Path::attribute)
                .filter(name -> projected != null && !projected.contains(name))
                .distinct()
                .toList();
    }

    /** A query can filter only by what its index projects. A scan takes other attributes as missing. */
    void checkFilterOfQuery(TableIndex index) {
        List<String> missing = missingIn(index, filteredPaths());
        if (!missing.isEmpty()) {
            throw Refusal.invalidParameter(
                    "Secondary index " + indexName + " does not project one or more filter attributes: " + missing);
        }
    }

    /** Returns the index that is asked; null for the table itself. Checks all that depends on it. */
    @Nullable
    TableIndex indexIn(Table table) {
        TableIndex index = table.index(indexName);
        if (index == null && !indexName.isEmpty()) {
            throw Refusal.invalid("The table does not have the specified index: " + indexName);
        }
        if (index != null && index.isGlobal()) {
            checkGlobal(index);
        }
        if (start != null) {
            if (!start.attributes().keySet().equals(ItemPage.keyNames(table, index))
                    || !table.key().isIn(start)
                    || (index != null && !index.contains(start))) {
                throw Refusal.invalid(
                        "The provided starting key is invalid: The provided key element does not match the schema");
            }
            table.key().checkValues(start);
        }
        return index;
    }

    private void checkGlobal(TableIndex index) {
        if (isConsistent) {
            throw Refusal.invalid("Consistent reads are not supported on global secondary indexes");
        }
        Set<String> projected = index.projected();
        if (projected != null && wantsAllAttributes()) {
            throw Refusal.invalidParameter("Select type " + ALL + " is not supported for global secondary index "
                    + indexName + " because its projection type is not ALL");
        }
        List<String> missing = missingIn(index, shownPaths());
        if (!missing.isEmpty()) {
            throw Refusal.invalidParameter("Global secondary index " + indexName + " does not project " + missing);
        }
    }
}
