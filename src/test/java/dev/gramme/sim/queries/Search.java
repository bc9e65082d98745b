package dev.gramme.sim.queries;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Interval;
import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.expression.Placeholders;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.table.Value;
import dev.gramme.protocol.query.ItemPage;
import dev.gramme.protocol.query.StoredTable;
import dev.gramme.protocol.query.TableReader;
import dev.gramme.protocol.query.Walk;
import dev.gramme.protocol.query.Walks;
import dev.gramme.sim.engine.Randomness;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A Query or Scan of a {@link QueriedTable}, with a model of the items that it selects and of their order.
 *
 * @param index null for the table itself
 * @param conditions several for a PartiQL SELECT, and none for a Scan
 * @param leastPrice the filter; 0 for none
 */
record Search(
        StoredTable stored,
        @Nullable TableIndex index,
        boolean isConsistent,
        List<KeyCondition> conditions,
        boolean backwards,
        int segment,
        int segments,
        int limit,
        int leastPrice) {
    static Search draw(StoredTable stored, Randomness random) {
        TableIndex index =
                random.chance(0.4) ? null : random.pick(stored.table().indexes());
        boolean isGlobal = index != null && index.isGlobal();
        KeySchema key = index == null ? stored.table().key() : index.key();
        List<KeyCondition> conditions = new ArrayList<>();
        int first = random.below(QueriedTable.GROUPS);
        for (int left = random.pick(List.of(0, 0, 1, 1, 2, QueriedTable.GROUPS)); left > 0; left--) {
            Interval range = random.chance(0.5)
                    ? Interval.ALL
                    : Interval.of(comparison(
                            key.names().getLast(),
                            random.pick(List.of("<", "<=", "=", ">=", ">")),
                            random.below(index == null ? QueriedTable.ITEMS : QueriedTable.PRICES)));
            conditions.add(new KeyCondition(key, List.of(QueriedTable.group(first + left)), range));
        }
        int segments = random.pick(List.of(1, 2, 3, 7));
        return new Search(
                stored,
                index,
                !isGlobal && random.chance(0.7),
                conditions,
                random.chance(0.5),
                random.below(segments),
                segments,
                random.pick(List.of(1, 2, 3, 5, 100)),
                random.chance(0.5) ? 0 : random.below(QueriedTable.PRICES));
    }

    private static Condition.Test comparison(String attribute, String operator, int number) {
        return (Condition.Test) new Placeholders(Map.of(), Map.of(":n", ItemWrites.number(number)))
                .condition("FilterExpression", attribute + " " + operator + " :n");
    }

    ItemPage page(TableReader reader, @Nullable Item start, ItemPage.Receiver receiver) {
        Walks walks = new Walks(reader, index, isConsistent, false);
        Walk walk = conditions.isEmpty()
                ? walks.scan(segment, segments, start)
                : walks.query(
                        conditions.subList(start == null ? 0 : conditionOf(start), conditions.size()),
                        start,
                        backwards);
        return new ItemPage(
                stored.table(),
                index,
                walk,
                leastPrice == 0 ? null : comparison("price", ">=", leastPrice),
                limit,
                receiver);
    }

    boolean readsEntries() {
        return index != null && !isConsistent;
    }

    boolean passesFilter(Item item) {
        return numberIn(item, "price") >= leastPrice;
    }

    boolean selects(Item item) {
        if (item.equals(Item.EMPTY) || (index != null && item.get("price") == null)) {
            return false;
        }
        return conditions.isEmpty()
                ? ((partitionOf(item) + 1) * segments - 1) / stored.partitions() == segment
                : conditionOf(item) >= 0;
    }

    Comparator<Item> order() {
        if (conditions.isEmpty()) {
            return Comparator.comparingInt(this::partitionOf)
                    .thenComparing(item -> listedKeyOf(item).fullName());
        }
        return Comparator.comparingInt(this::conditionOf)
                .thenComparingInt(item -> (backwards ? -1 : 1) * numberIn(item, index == null ? "nr" : "price"));
    }

    Key listedKeyOf(Item item) {
        return readsEntries()
                ? stored.entriesOf(item, List.of(stored.inBucket(index)))
                        .iterator()
                        .next()
                : stored.keyOf(item);
    }

    private int partitionOf(Item item) {
        return listedKeyOf(item).token().partition(stored.partitions());
    }

    private int conditionOf(Item item) {
        return IntStream.range(0, conditions.size())
                .filter(i -> conditions.get(i).holdsFor(item))
                .findFirst()
                .orElse(-1);
    }

    /** Returns 0 if the item lacks the attribute. */
    static int numberIn(Item item, String attribute) {
        return item.get(attribute) instanceof Value.Decimal number ? new BigDecimal(number.text()).intValue() : 0;
    }

    @Override
    public String toString() {
        return (isConsistent ? "a consistent " : "a ")
                + (conditions.isEmpty()
                        ? "Scan of segment " + segment + "/" + segments
                        : "Query" + (backwards ? " backwards" : ""))
                + " in " + stored.bucket().bucket() + (index == null ? "" : " " + index.name()) + " with the limit "
                + limit;
    }
}
