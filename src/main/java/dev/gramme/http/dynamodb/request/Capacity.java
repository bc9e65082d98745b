package dev.gramme.http.dynamodb.request;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.item.ItemResult;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Computes the ConsumedCapacity that DynamoDB would report for one request to one table. Operations add each read and
 * write, and finally put the sum into their answer. Gramme only reports these units; it limits nothing by them.
 */
public final class Capacity {
    private static final int READ_UNIT_BYTES = 4_096;
    private static final int WRITE_UNIT_BYTES = 1_024;

    /** The detail in which a client wants the capacity. */
    public enum Wanted {
        NONE,
        TOTAL,
        INDEXES;

        public static Wanted of(Input input) {
            String wanted = input.get("ReturnConsumedCapacity").oneOf("INDEXES", "TOTAL", "NONE");
            return wanted.equals("INDEXES") ? INDEXES : wanted.equals("TOTAL") ? TOTAL : NONE;
        }
    }

    private final Table table;
    private final Wanted wanted;
    private final Map<TableIndex, Double> ofIndexes = new LinkedHashMap<>();
    private double ofTable;

    public Capacity(Table table, Wanted wanted) {
        this.table = table;
        this.wanted = wanted;
    }

    public boolean isWanted() {
        return wanted != Wanted.NONE;
    }

    /** @param index null for the table itself */
    public void read(@Nullable TableIndex index, long bytes, boolean isConsistent) {
        double units = (double) Math.max(1, Math.ceilDiv(bytes, READ_UNIT_BYTES)) * (isConsistent ? 1 : 0.5);
        if (index == null) {
            ofTable += units;
        } else {
            ofIndexes.merge(index, units, Double::sum);
        }
    }

    /** Charges a consistent read of a written item, which is what the retry of a committed transaction costs. */
    public void readInsteadOf(ItemResult write) {
        read(
                null,
                write.units().isEmpty()
                        ? 0
                        : (long) WRITE_UNIT_BYTES * write.units().getFirst(),
                true);
    }

    /** Charges a write. Its {@code units} are those of the table, followed by those of each index. */
    public void wrote(ItemResult write) {
        List<Integer> units = write.units();
        ofTable += units.isEmpty() ? 0 : units.getFirst();
        // A retry may be answered with the units of a table that had more indexes.
        for (int i = 1; i < units.size() && i <= table.indexes().size(); i++) {
            if (units.get(i) > 0) {
                ofIndexes.merge(table.indexes().get(i - 1), (double) units.get(i), Double::sum);
            }
        }
    }

    public ObjectNode addTo(ObjectNode answer) {
        return isWanted() ? answer.set("ConsumedCapacity", json()) : answer;
    }

    /** For an answer about several tables. */
    public void addToList(ObjectNode answer) {
        if (isWanted()) {
            answer.withArrayProperty("ConsumedCapacity").add(json());
        }
    }

    /**
     * Adds the capacity of a transaction to its answer. As at AWS, the table's units count twice, and those of its
     * indexes once.
     *
     * @param kind ReadCapacityUnits or WriteCapacityUnits: the JSON member that repeats the total
     */
    public void addToList(ObjectNode answer, String kind) {
        if (isWanted()) {
            ofTable *= 2;
            ObjectNode json = json();
            answer.withArrayProperty("ConsumedCapacity").add(json.<ObjectNode>set(kind, json.get("CapacityUnits")));
        }
    }

    /** Adds the units of another answer about the same table to {@code total}. */
    public static ObjectNode sum(ObjectNode total, ObjectNode more) {
        for (Map.Entry<String, JsonNode> member : more.properties()) {
            if (member.getValue() instanceof ObjectNode part) {
                sum(total.withObjectProperty(member.getKey()), part);
            } else if (member.getValue().isNumber()) {
                total.put(
                        member.getKey(),
                        total.path(member.getKey()).asDouble()
                                + member.getValue().asDouble());
            }
        }
        return total;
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
