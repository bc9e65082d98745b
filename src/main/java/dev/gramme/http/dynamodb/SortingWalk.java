package dev.gramme.http.dynamodb;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Goes through items in the order of a local index without its entries, which lag. So each step reads all items of the
 * partition key, and keeps the first of them.
 */
final class SortingWalk implements Walk {
    private static final int MAX_KEPT_BYTES = 2 << 20;

    private final Supplier<Walk> collection;
    private final Function<Item, @Nullable Key> entryOf;
    private KeyRange left;
    private boolean isOver;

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
    public Uni<List<Item>> next(int wanted) {
        NavigableMap<FullName, Item> first = new TreeMap<>(left.order());
        Walk all = collection.get();
        isOver = true;
        return Uni.createFrom()
                .deferred(() -> all.next(Page.MAX_STEP))
                .invoke(some -> keepFirst(some, wanted, first))
                .repeat()
                .whilst(some -> !all.isOver())
                .collect()
                .last()
                .map(last -> {
                    left = first.isEmpty() ? left : left.behind(first.lastKey());
                    return List.copyOf(first.values());
                });
    }

    private void keepFirst(List<Item> some, int wanted, NavigableMap<FullName, Item> first) {
        for (Item item : some) {
            Key entry = entryOf.apply(item);
            // Nothing may follow one that was dropped.
            if (entry != null
                    && left.contains(entry)
                    && (isOver || left.order().compare(entry.fullName(), first.lastKey()) < 0)) {
                first.put(entry.fullName(), item);
            }
        }
        long bytes = first.values().stream().mapToLong(Item::itemBytes).sum();
        while (first.size() > wanted || bytes > MAX_KEPT_BYTES) {
            bytes -= first.pollLastEntry().getValue().itemBytes();
            isOver = false;
        }
    }

    @Override
    public boolean isOver() {
        return isOver;
    }
}
