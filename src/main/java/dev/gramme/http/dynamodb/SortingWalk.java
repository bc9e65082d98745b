package dev.gramme.http.dynamodb;

import dev.gramme.http.BodyMemory;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.version.Bytes;
import io.smallrye.mutiny.Uni;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Goes through items in the order of a local index without its entries, which lag. So each step reads all items of the
 * partition key, and keeps the first of them.
 */
final class SortingWalk implements Walk {
    /** As JSON, and one item in any case. */
    private static final int MAX_KEPT_BYTES = 2 << 20;

    private final Supplier<Walk> collection;
    private final Function<Item, @Nullable Key> entryOf;
    private KeyRange left;
    private boolean isOver;
    private long keptBytes;
    private long reservedBytes;

    /**
     * @param collection begins a walk through all items of the partition key
     * @param entries those that are wanted
     */
    SortingWalk(Supplier<Walk> collection, Function<Item, @Nullable Key> entryOf, KeyRange entries) {
        this.collection = collection;
        this.entryOf = entryOf;
        this.left = entries;
    }

    @Override
    public Uni<Stream<Item>> next(int wanted, Reservation memory) {
        NavigableMap<FullName, Bytes> first = new TreeMap<>(left.order());
        Walk all = collection.get();
        isOver = true;
        keptBytes = 0;
        reservedBytes = 0;
        return BodyMemory.during(
                        memory,
                        step -> all.next(Page.MAX_STEP, step).invoke(some -> {
                            some.forEach(item -> keepFirst(item, wanted, first));
                            BodyMemory.require(memory, Math.max(0, keptBytes - reservedBytes));
                            reservedBytes = Math.max(reservedBytes, keptBytes);
                        }))
                .replaceWith(all)
                .repeat()
                .whilst(some -> !all.isOver())
                .collect()
                .last()
                .map(last -> {
                    StoredTable.reserveToDecode(first.values().stream(), memory);
                    left = first.isEmpty() ? left : left.behind(first.lastKey());
                    return first.values().stream().map(StoredItems::decode);
                });
    }

    private void keepFirst(Item item, int wanted, NavigableMap<FullName, Bytes> first) {
        Key entry = entryOf.apply(item);
        // Nothing may follow one that was dropped.
        if (entry != null
                && left.contains(entry)
                && (isOver || left.order().compare(entry.fullName(), first.lastKey()) < 0)) {
            Bytes json = StoredItems.encode(item);
            first.put(entry.fullName(), json);
            keptBytes += json.size();
        }
        while (first.size() > wanted || (keptBytes > MAX_KEPT_BYTES && first.size() > 1)) {
            keptBytes -= first.pollLastEntry().getValue().size();
            isOver = false;
        }
    }

    @Override
    public boolean isOver() {
        return isOver;
    }
}
