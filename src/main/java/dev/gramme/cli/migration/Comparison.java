package dev.gramme.cli.migration;

import dev.gramme.api.MigrationResult;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemChange;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.text.Printable;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.table.TableClient;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Implements {@code --verify}: compares a table with the items that it should have. */
final class Comparison {
    private static final int MAX_SHOWN = 10;

    private final Table table;
    private final TableClient client;

    /** The compared keys that were found in the table. */
    private long present;

    private long missing;
    private long different;
    private long extra;

    Comparison(Table table, TableClient client) {
        this.table = table;
        this.client = client;
    }

    /** Compares one batch. Several threads may do that at once. */
    void check(List<ItemChange> batch) {
        compare(batch, client.read(batch.stream().map(ItemChange::key).toList()));
    }

    /** Counts all items of the table that were not compared as extra. */
    void countOthers(ProgressLine line) {
        extra = Math.max(
                0, client.count(Long.MAX_VALUE, count -> line.show(count + " items of the table counted")) - present);
        line.clear();
    }

    private synchronized void compare(List<ItemChange> changes, List<Item> found) {
        Map<Item, Item> byKey = new HashMap<>();
        found.forEach(item -> byKey.put(item.only(table.key().names()), item));
        present += found.size();
        for (ItemChange change : changes) {
            Item item = byKey.get(change.key());
            if (Objects.equals(item, change.item())) {
                continue;
            }
            if (item == null) {
                missing++;
                show("missing", change);
            } else if (change.item() == null) {
                extra++;
                show("not deleted", change);
            } else {
                different++;
                show("different", change);
            }
        }
    }

    private void show(String difference, ItemChange change) {
        if (missing + different + extra <= MAX_SHOWN) {
            System.err.println(difference + ": "
                    + Printable.of(WireItems.bytes(change.key()).text()));
        }
    }

    MigrationResult result(String source, Instant asOf, long records) {
        return new MigrationResult(table.name(), source, asOf.toString(), records, missing, different, extra);
    }
}
