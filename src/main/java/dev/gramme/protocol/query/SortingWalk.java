package dev.gramme.protocol.query;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.paging.ReadFailedException;
import dev.gramme.protocol.paging.Reading;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves a consistent Query of a local index when the owners can't sort the items for a {@link LocalIndexWalk}.
 *
 * <p>It reads all items of the partition key from the table, and sorts them itself. They may not fit into memory. Each
 * call of {@link #next} therefore works like {@code ORDER BY} with {@code LIMIT}: it scans all of them, keeps the first
 * few in the index's order, and remembers the last one, behind which the next call continues.
 *
 * <p>For example, if the table yields the index keys 7, 2, 9, 4 and two items are wanted, the first call returns 2 and
 * 4. The second call scans all four again, ignores those up to 4, and returns 7 and 9.
 */
final class SortingWalk implements Walk {
    /** The most bytes of JSON that one call keeps, unless a single item is larger. */
    private static final int MAX_KEPT_BYTES = 2 << 20;

    private final Supplier<Walk> startTableScan;
    private final Function<Item, @Nullable FullName> indexKeyOf;

    /** The index keys that the query asks for and that no call has returned yet. */
    private KeyRange remaining;

    private boolean isOver;

    /**
     * @param startTableScan begins a consistent read of all items of the partition key, in the table's order
     * @param indexKeyOf returns the key that an item has in the index; null if the item lacks the indexed attribute
     * @param range the index keys that the query asks for
     */
    SortingWalk(Supplier<Walk> startTableScan, Function<Item, @Nullable FullName> indexKeyOf, KeyRange range) {
        this.startTableScan = startTableScan;
        this.indexKeyOf = indexKeyOf;
        this.remaining = range;
    }

    @Override
    public Reading<Stream<Item>> next(int wanted, Reservation memory) {
        FirstItems first = new FirstItems(wanted, memory);
        return scanTable(first::offer, memory).map(scanned -> advancePast(first, memory));
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    /** Passes every item of the partition key to the consumer, and holds only one batch of them at a time. */
    private Reading<?> scanTable(Consumer<Item> consumer, Reservation memory) {
        Walk scan = startTableScan.get();
        Reading<Stream<Item>> readBatch = new Reading.WithMemory<>(
                memory, part -> scan.next(ItemPage.MAX_STEP, part).invoke(batch -> batch.forEach(consumer)));
        return new Reading.Loop<>(() -> readBatch, batch -> scan.isOver());
    }

    /** Returns the selected items, and makes the next call continue behind them. */
    private Stream<Item> advancePast(FirstItems first, Reservation memory) {
        StoredTable.reserveToDecode(first.kept.values().stream(), memory);
        isOver = !first.hasEvicted;
        if (!first.kept.isEmpty()) {
            remaining = remaining.behind(first.kept.lastKey());
        }
        return first.kept.values().stream().map(StoredItems::decode);
    }

    /** Of the items offered so far, those that come first in the index, up to a number and a size. */
    private final class FirstItems {
        /** The items by their index keys. They are kept as JSON, which takes much less memory than a decoded item. */
        private final NavigableMap<FullName, Bytes> kept = new TreeMap<>(remaining.order());

        private final int wanted;
        private final Reservation memory;
        private long keptBytes;
        private long reservedBytes;

        /** Whether an item has been left for a later call. */
        private boolean hasEvicted;

        FirstItems(int wanted, Reservation memory) {
            this.wanted = wanted;
            this.memory = memory;
        }

        void offer(Item item) {
            FullName indexKey = indexKeyOf.apply(item);
            if (indexKey == null || !remaining.contains(indexKey) || mayFollowEvicted(indexKey)) {
                return;
            }
            Bytes json = StoredItems.encode(item);
            kept.put(indexKey, json);
            keptBytes += json.size();
            while (kept.size() > wanted || (keptBytes > MAX_KEPT_BYTES && kept.size() > 1)) {
                keptBytes -= kept.pollLastEntry().getValue().size();
                hasEvicted = true;
            }
            if (keptBytes > reservedBytes) {
                ReadFailedException.reserve(memory, keptBytes - reservedBytes);
                reservedBytes = keptBytes;
            }
        }

        /**
         * Whether an evicted item may come before this one. A small item must then be refused even if there is room
         * for it, or the next call would continue behind it and skip the evicted one.
         */
        private boolean mayFollowEvicted(FullName indexKey) {
            return hasEvicted && remaining.order().compare(indexKey, kept.lastKey()) >= 0;
        }
    }
}
