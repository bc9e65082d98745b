package dev.gramme.model.item;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a DynamoDB put, update or delete ({@link ItemWrite}) that has succeeded. In a strong table it is
 * computed by the replica that applies the write, and is sent back {@linkplain #encode encoded}.
 *
 * @param attributes the returned ones, as JSON of the API; empty if there are none
 * @param units the write capacity that DynamoDB would charge for the table, and then for each of its indexes; empty
 *     unless it is wanted
 * @param indexed the key attributes of the new item, for the table and its indexes. With them, the asked node's queries
 *     find the item before the indexes are updated. Empty if there is no item or no index
 */
public record ItemResult(Bytes attributes, List<Integer> units, Item indexed) {
    private static final int UNIT_BYTES = 1_024;

    /** Null stands for no item. */
    static ItemResult of(ItemWrite write, @Nullable Item before, @Nullable Item after) {
        Table table = write.table();
        List<Integer> units = new ArrayList<>();
        if (write.shown().capacity()) {
            units.add(Math.max(units(before), units(after)));
            table.indexes().forEach(index -> units.add(units(index, entry(index, before), entry(index, after))));
        }
        List<String> keys = new ArrayList<>(table.key().names());
        table.indexes().forEach(index -> keys.addAll(index.key().names()));
        Item returned = write.returned(before, after);
        return new ItemResult(
                returned.attributes().isEmpty() ? Bytes.EMPTY : WireItems.bytes(returned),
                units,
                after == null || table.indexes().isEmpty() ? Item.EMPTY : after.only(keys));
    }

    /** Returns the result as far as the request alone tells it. */
    public static ItemResult ofRequest(ItemWrite write) {
        return of(write, null, write.put());
    }

    /**
     * Returns the result of a write that an earlier attempt has carried out, and whose answer is not remembered.
     *
     * @param own the item that this attempt has written; null if it has written none, or the item has changed since
     * @throws Refusal if the returned attributes are not known
     */
    static ItemResult repeated(ItemWrite write, @Nullable Item own) {
        ItemWrite.Returned returned = write.shown().returned();
        if (own != null && returned.isNew()) {
            return of(write, own, own);
        }
        if (returned != ItemWrite.Returned.NONE) {
            // The present item could tell two clients that they have drawn the same number from a counter.
            throw new Refusal(
                    Refusal.Kind.INTERNAL,
                    "An earlier attempt of this request was carried out, and the item has changed since: its result is not known any more");
        }
        return ofRequest(write);
    }

    private static int units(TableIndex index, @Nullable Item before, @Nullable Item after) {
        if (Objects.equals(before, after)) {
            return 0;
        }
        List<String> key = index.key().names();
        boolean hasMoved = before != null && after != null && !before.only(key).equals(after.only(key));
        return hasMoved ? units(before) + units(after) : Math.max(units(before), units(after));
    }

    private static @Nullable Item entry(TableIndex index, @Nullable Item item) {
        return item != null && index.contains(item) ? index.project(item) : null;
    }

    private static int units(@Nullable Item item) {
        return Math.max(1, Math.ceilDiv(item == null ? 0 : item.itemBytes(), UNIT_BYTES));
    }

    Bytes encode() {
        ByteWriter out = new ByteWriter(attributes.size() + 64).bytes(attributes);
        return out.list(units, out::count).bytes(StoredItems.encode(indexed)).toBytes();
    }

    static ItemResult decode(Bytes bytes) {
        ByteReader in = new ByteReader(bytes);
        return new ItemResult(
                in.bytes("attributes"),
                ItemWriteReader.list(in, () -> in.count("units", Integer.MAX_VALUE)),
                StoredItems.decode(in.bytes("keys")));
    }
}
