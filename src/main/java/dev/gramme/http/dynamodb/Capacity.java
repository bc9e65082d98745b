package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Counts the capacity that DynamoDB would charge for a request to one table. Nothing is limited by it. */
final class Capacity {
    private static final int READ_UNIT_BYTES = 4_096;
    private static final int WRITE_UNIT_BYTES = 1_024;

    /** The detail in which a client wants the capacity. */
    enum Wanted {
        NONE,
        TOTAL,
        INDEXES;

        static Wanted of(Input input) {
            String wanted = input.get("ReturnConsumedCapacity").oneOf("INDEXES", "TOTAL", "NONE");
            return wanted.equals("INDEXES") ? INDEXES : wanted.equals("TOTAL") ? TOTAL : NONE;
        }
    }

    private final Table table;
    private final Wanted wanted;
    private final Map<TableIndex, Double> ofIndexes = new LinkedHashMap<>();
    private double ofTable;

    Capacity(Table table, Wanted wanted) {
        this.table = table;
        this.wanted = wanted;
    }

    boolean isWanted() {
        return wanted != Wanted.NONE;
    }

    /** @param index null for the table itself */
    void read(@Nullable TableIndex index, long bytes, boolean isConsistent) {
        double units = units(bytes, READ_UNIT_BYTES) * (isConsistent ? 1 : 0.5);
        if (index == null) {
            ofTable += units;
        } else {
            ofIndexes.merge(index, units, Double::sum);
        }
    }

    void wrote(ItemWrite.Result write) {
        if (!isWanted()) {
            return;
        }
        ofTable += Math.max(writeUnits(write.before()), writeUnits(write.after()));
        for (TableIndex index : table.indexes()) {
            Item before = entry(index, write.before());
            Item after = entry(index, write.after());
            if (!Objects.equals(before, after)) {
                boolean hasMoved = before != null
                        && after != null
                        && !before.only(index.key().names())
                                .equals(after.only(index.key().names()));
                ofIndexes.merge(
                        index,
                        hasMoved
                                ? writeUnits(before) + writeUnits(after)
                                : Math.max(writeUnits(before), writeUnits(after)),
                        Double::sum);
            }
        }
    }

    private static @Nullable Item entry(TableIndex index, @Nullable Item item) {
        return item != null && index.contains(item) ? index.project(item) : null;
    }

    private static double writeUnits(@Nullable Item item) {
        return units(item == null ? 0 : item.itemBytes(), WRITE_UNIT_BYTES);
    }

    private static double units(long bytes, int unitBytes) {
        return (double) Math.max(1, Math.ceilDiv(bytes, unitBytes));
    }

    ObjectNode addTo(ObjectNode answer) {
        return isWanted() ? answer.set("ConsumedCapacity", json()) : answer;
    }

    /** For an answer about several tables. */
    void addToList(ObjectNode answer) {
        if (isWanted()) {
            answer.withArrayProperty("ConsumedCapacity").add(json());
        }
    }

    private ObjectNode json() {
        String units = "CapacityUnits";
        ObjectNode json = Replies.object()
                .put("TableName", table.name())
                .put(units, ofIndexes.values().stream().reduce(ofTable, Double::sum));
        if (wanted == Wanted.INDEXES) {
            json.putObject("Table").put(units, ofTable);
            ofIndexes.forEach((index, used) -> json.withObjectProperty(
                            index.isGlobal() ? Table.GLOBAL_INDEXES : Table.LOCAL_INDEXES)
                    .putObject(index.name())
                    .put(units, used));
        }
        return json;
    }
}
