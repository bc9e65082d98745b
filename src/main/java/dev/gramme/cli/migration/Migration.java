package dev.gramme.cli.migration;

import dev.gramme.api.MigrationResult;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.text.Objection;
import dev.gramme.model.text.Printable;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.table.ImportPosition;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.Workers;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Migrates a table from DynamoDB: applies one full or incremental {@link TableExport} to a table in this cluster, or
 * with {@code --verify} compares the two.
 *
 * <p>{@link #apply} first checks that the export may follow the last one ({@link ImportPosition}), and reads the files
 * once to find damage. Then it writes the items, and updates the {@link SavedPosition} after each chunk so that it can
 * resume. Only one chunk is in memory.
 */
final class Migration {
    private static final int BATCH_ITEMS = 25;
    private static final int MAX_SHOWN = 10;

    private final ProgressLine line = new ProgressLine();
    /** The records that the current pass has finished, including those that it skipped at the beginning. */
    private long done;

    /** The keys of the export that were found in the table. */
    private long present;

    private long missing;
    private long different;
    private long extra;

    private final TableExport export;
    private final Table table;
    private final TableClient client;

    Migration(TableExport export, Table table, TableClient client) {
        this.export = export;
        this.table = table;
        this.client = client;
    }

    MigrationResult apply(SavedPosition saved, boolean restarts) throws IOException, InterruptedException {
        ImportPosition.Export next = export.description();
        // Null if no export has been applied to the table yet.
        ImportPosition last = saved.read();
        Optional<Objection> objection = last == null
                ? ImportPosition.objectionToFirst(next, client.count(1, count -> {}) == 0)
                : last.objectionTo(next);
        if (objection.isPresent()) {
            throw new IOException("table " + table.name() + " can't take this export: "
                    + objection.get().reason());
        }
        ImportPosition start = last == null || restarts ? new ImportPosition(next, 0) : last.at(next);
        if (start.recordsDone() > 0) {
            System.err.println("continuing after record " + start.recordsDone());
        }
        // Nothing is written until all files have been checked.
        pass("checked", start.recordsDone(), changes -> {});
        saved.write(start);
        pass("imported", start.recordsDone(), changes -> {
            Workers.forEach(batches(changes), "batches written", client::write);
            // pass() adds this chunk to done only afterwards.
            saved.write(new ImportPosition(next, done + changes.size()));
        });
        return result();
    }

    MigrationResult verify() throws IOException, InterruptedException {
        pass(
                "compared",
                0,
                changes ->
                        Workers.forEach(batches(changes), "batches read", batch -> compare(batch, client.read(batch))));
        // A full export has no start time. All items of the table that it does not name are extra.
        if (export.description().from() == null) {
            extra = Math.max(
                    0,
                    client.count(Long.MAX_VALUE, count -> line.show(count + " items of the table counted")) - present);
            line.clear();
        }
        return result();
    }

    /** Reads the export in chunks, beginning after {@code from} records, and shows the progress. */
    private void pass(String verb, long from, TableExport.Chunks work) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        long total = export.description().records();
        done = from;
        export.read(table, from, changes -> {
            work.accept(changes);
            done += changes.size();
            line.show(done + " of " + total + " records " + verb
                    + Units.timeLeft((System.nanoTime() - beganNanos) / 1e9, done - from, total - done));
        });
        line.clear();
    }

    private static List<List<TableExport.Change>> batches(List<TableExport.Change> changes) {
        return IntStream.iterate(0, at -> at < changes.size(), at -> at + BATCH_ITEMS)
                .mapToObj(at -> changes.subList(at, Math.min(changes.size(), at + BATCH_ITEMS)))
                .toList();
    }

    private synchronized void compare(List<TableExport.Change> changes, List<Item> found) {
        Map<Item, Item> byKey = new HashMap<>();
        found.forEach(item -> byKey.put(item.only(table.key().names()), item));
        present += found.size();
        for (TableExport.Change change : changes) {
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

    private void show(String difference, TableExport.Change change) {
        if (missing + different + extra <= MAX_SHOWN) {
            System.err.println(difference + ": "
                    + Printable.of(WireItems.bytes(change.key()).text()));
        }
    }

    private MigrationResult result() {
        ImportPosition.Export read = export.description();
        return new MigrationResult(
                table.name(), read.id(), read.to().toString(), read.records(), missing, different, extra);
    }
}
