package dev.gramme.model.statement;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a PartiQL SELECT reads its table. The WHERE clause is expanded into alternatives, or {@linkplain Branches
 * branches}, each a map from key attributes to their tests. If every branch fixes the partition key, the plan is a list
 * of queries, arranged to satisfy ORDER BY. Otherwise it is a scan.
 *
 * @param queries in the order in which their items are returned; no two find the same item. Empty for a scan
 * @param backwards whether each query reads its sort keys in descending order
 */
public record SelectPlan(List<KeyCondition> queries, boolean backwards) {
    /** @param key of the table or of the index that is read */
    public static SelectPlan of(Statement.Select select, KeySchema key) {
        List<Map<String, Condition.Test>> branches =
                new Branches(key).of(select.where().condition());
        if (!branches.stream()
                .allMatch(branch -> fixedCount(branch, key) >= key.hashes().size())) {
            if (!select.order().isEmpty()) {
                throw Refusal.invalid(
                        "Must have at least one non-optional hash key condition in WHERE clause when using ORDER BY clause.");
            }
            return new SelectPlan(List.of(), false);
        }
        // This also checks the types and sizes of the values, before they are compared.
        branches.forEach(branch -> query(branch, key, fixedCount(branch, key) + 1));
        boolean backwards = select.order().stream()
                .anyMatch(order -> order.isDescending()
                        && key.names().indexOf(order.attribute())
                                >= key.hashes().size());
        IntPredicate descends = position -> position >= key.hashes().size()
                ? backwards
                : select.order().contains(new Statement.Order(key.names().get(position), true));
        List<KeyCondition> queries = disjoint(branches, key, 0, descends);
        checkOrder(select.order(), branches, key, descends);
        return new SelectPlan(queries, backwards);
    }

    /** Returns how many of the key's first attributes have an equality. */
    private static int fixedCount(Map<String, Condition.Test> branch, KeySchema key) {
        return (int) key.names().stream()
                .takeWhile(name ->
                        branch.get(name) instanceof Condition.Test test && test.operator() == Condition.Operator.EQUAL)
                .count();
    }

    private static Value.Scalar valueAt(int position, Map<String, Condition.Test> branch, KeySchema key) {
        return (Value.Scalar) Objects.requireNonNull(branch.get(key.names().get(position)))
                .operands()
                .getLast()
                .required(Item.EMPTY);
    }

    private static KeyCondition query(Map<String, Condition.Test> branch, KeySchema key, int attributes) {
        Map<String, Condition.Test> tests = new TreeMap<>(branch);
        tests.keySet().retainAll(key.names().stream().limit(attributes).toList());
        return KeyCondition.of(tests, key);
    }

    /**
     * Turns branches that fix the same values for the key's attributes before {@code position} into queries that do not
     * overlap. If all have an equality at that position too, they are grouped and sorted by its value. Otherwise a
     * single query covers them all.
     */
    private static List<KeyCondition> disjoint(
            List<Map<String, Condition.Test>> branches, KeySchema key, int position, IntPredicate descends) {
        if (branches.stream().anyMatch(branch -> fixedCount(branch, key) == position)) {
            return List.of(query(branches.getFirst(), key, branches.size() == 1 ? position + 1 : position));
        }
        NavigableMap<Bytes, List<Map<String, Condition.Test>>> byValue = new TreeMap<>();
        branches.forEach(
                branch -> byValue.computeIfAbsent(valueAt(position, branch, key).ordered(), first -> new ArrayList<>())
                        .add(branch));
        return (descends.test(position) ? byValue.descendingMap() : byValue)
                .values().stream()
                        .flatMap(same -> disjoint(same, key, position + 1, descends).stream())
                        .toList();
    }

    /** ORDER BY must follow the key. It may leave out only attributes that have the same value in all items. */
    private static void checkOrder(
            List<Statement.Order> order,
            List<Map<String, Condition.Test>> branches,
            KeySchema key,
            IntPredicate descends) {
        int next = 0;
        for (Statement.Order each : order) {
            int position = key.names().indexOf(each.attribute());
            if (position < 0) {
                throw Refusal.invalid("Variable reference " + each.attribute()
                        + " in ORDER BY clause must be part of the primary key");
            }
            if (position < next
                    || descends.test(position) != each.isDescending()
                    || !IntStream.range(next, position).allMatch(skipped -> isConstant(skipped, branches, key))) {
                throw Refusal.invalid(
                        "ORDER BY must name the attributes " + key.names()
                                + " in this order, with one direction for the sort key. It may skip only those that have a single value");
            }
            next = position + 1;
        }
    }

    private static boolean isConstant(int position, List<Map<String, Condition.Test>> branches, KeySchema key) {
        return branches.stream()
                .allMatch(branch -> fixedCount(branch, key) > position
                        && valueAt(position, branch, key).equals(valueAt(position, branches.getFirst(), key)));
    }

    /**
     * Returns the queries that remain after a page that ended with {@code lastKey}, beginning with the one that matches
     * that key. Returns all of them for null, and none if no query matches.
     */
    public List<KeyCondition> from(@Nullable Item lastKey) {
        return queries.stream()
                .dropWhile(query -> lastKey != null && !query.whole().holdsFor(lastKey))
                .toList();
    }
}
