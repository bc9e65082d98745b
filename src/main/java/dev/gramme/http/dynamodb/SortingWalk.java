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
 * Serves a consistent query of a local index. The index's entries may lag, so this does without them: each step reads
 * all items of the partition key from the table, and selects the next few in the index's order, as {@code ORDER BY}
 * with {@code LIMIT} would.
 */
final class SortingWalk implements Walk {
    /** As JSON, and one item in any case. */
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
    public Uni<Stream<Item>> next(int wanted, Reservation memory) {
        FirstItems first = new FirstItems(wanted, memory);
        Walk all = collection.get();
        return BodyMemory.during(
                        memory, step -> all.next(Page.MAX_STEP, step).invoke(some -> some.forEach(first::offer)))
                .replaceWith(all)
                .repeat()
                .whilst(some -> !all.isOver())
                .collect()
                .last()
                .map(done -> moveBehind(first, memory));
    }

    private Stream<Item> moveBehind(FirstItems first, Reservation memory) {
        StoredTable.reserveToDecode(first.kept.values().stream(), memory);
        isOver = !first.hasDropped;
        left = first.kept.isEmpty() ? left : left.behind(first.kept.lastKey());
        return first.kept.values().stream().map(StoredItems::decode);
    }

    /** Of the items offered so far, those that come first in the index, up to a number and a size. */
    private final class FirstItems {
        private final NavigableMap<FullName, Bytes> kept = new TreeMap<>(left.order());
        private final int wanted;
        private final Reservation memory;
        private long keptBytes;
        private long reservedBytes;
        private boolean hasDropped;

        FirstItems(int wanted, Reservation memory) {
            this.wanted = wanted;
            this.memory = memory;
        }

        void offer(Item item) {
            Key entry = entryOf.apply(item);
            if (entry == null || !left.contains(entry) || mayFollowDropped(entry)) {
                return;
            }
            Bytes json = StoredItems.encode(item);
            kept.put(entry.fullName(), json);
            keptBytes += json.size();
            while (kept.size() > wanted || (keptBytes > MAX_KEPT_BYTES && kept.size() > 1)) {
                keptBytes -= kept.pollLastEntry().getValue().size();
                hasDropped = true;
            }
            if (keptBytes > reservedBytes) {
                BodyMemory.require(memory, keptBytes - reservedBytes);
                reservedBytes = keptBytes;
            }
        }

        /** Keeping such an item would make the next step begin behind the dropped one. */
        private boolean mayFollowDropped(Key entry) {
            return hasDropped && left.order().compare(entry.fullName(), kept.lastKey()) >= 0;
        }
    }

    @Override
    public boolean isOver() {
        return isOver;
    }
}
