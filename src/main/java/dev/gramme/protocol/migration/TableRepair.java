package dev.gramme.protocol.migration;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemChange;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Makes the target equal to a source that is no longer written, by comparing all items. Only this can end a copy whose
 * stream stays open, because no answer of DynamoDB Streams says that an open shard has no further record.
 */
public final class TableRepair {
    private final TableReader source;
    private final TableReader target;
    private final LongSupplier targetItems;
    private final List<String> keyNames;
    private final LiveCopy.Effects effects;
    private final LongConsumer progress;
    private long compared;
    private long repaired;

    /**
     * @param targetItems counts the target's items
     * @param progress receives the number of items that the current pass has compared
     */
    public TableRepair(
            TableReader source,
            TableReader target,
            LongSupplier targetItems,
            List<String> keyNames,
            LiveCopy.Effects effects,
            LongConsumer progress) {
        this.source = source;
        this.target = target;
        this.targetItems = targetItems;
        this.keyNames = keyNames;
        this.effects = effects;
        this.progress = progress;
    }

    /** Returns once a whole pass has found no difference. */
    void run() {
        if (pass() == 0) {
            return;
        }
        // The first pass has made the tables equal, unless the source has changed meanwhile.
        if (pass() > 0) {
            throw new LiveCopy.UnsafeException("the source is still being written: " + repaired
                    + " of its items changed during the comparison. Stop its writers in all regions and its TTL,"
                    + " and run the same command again");
        }
    }

    /** Returns the number of items that differed. */
    private long pass() {
        compared = 0;
        repaired = 0;
        forEachPage(source, items -> {
            repair(items, batch -> {
                List<ItemChange> present = LiveCopy.read(target, keyNames, keysOf(batch));
                return batch.stream()
                        .filter(change -> !present.contains(change))
                        .toList();
            });
            compared += items.size();
            progress.accept(compared);
        });
        // The target now has all items of the source, but may have further ones, which must be deleted. Finding them
        // takes a lookup of each key in the source, which costs far more capacity than its Scan. So do that only if the
        // counts differ.
        if (targetItems.getAsLong() != compared) {
            forEachPage(
                    target,
                    items -> repair(
                            items,
                            batch -> LiveCopy.read(source, keyNames, keysOf(batch)).stream()
                                    .filter(change -> change.item() == null)
                                    .toList()));
        }
        return repaired;
    }

    private void forEachPage(TableReader table, Consumer<List<ItemChange>> task) {
        SortedMap<Integer, Item> segments = CopyPosition.allSegments();
        while (!segments.isEmpty()) {
            task.accept(LiveCopy.scan(table, keyNames, effects, segments));
        }
    }

    /** @param differences returns the writes that the target needs for one batch */
    private void repair(List<ItemChange> items, UnaryOperator<List<ItemChange>> differences) {
        List<List<ItemChange>> batches = LiveCopy.batches(items);
        int[] counts = new int[batches.size()];
        effects.forEach(IntStream.range(0, counts.length).boxed().toList(), index -> {
            List<ItemChange> writes = differences.apply(batches.get(index));
            if (!writes.isEmpty()) {
                effects.write(writes);
            }
            counts[index] = writes.size();
        });
        repaired += IntStream.of(counts).sum();
    }

    private static List<Item> keysOf(List<ItemChange> items) {
        return items.stream().map(ItemChange::key).toList();
    }
}
