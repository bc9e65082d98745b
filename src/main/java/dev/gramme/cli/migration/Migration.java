package dev.gramme.cli.migration;

import dev.gramme.api.MigrationResult;
import dev.gramme.model.table.ItemChange;
import dev.gramme.model.table.Table;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.migration.LiveCopy;
import dev.gramme.protocol.table.ImportPosition;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.Workers;
import dev.gramme.tools.rest.RestClient.RequestFailedException;
import dev.gramme.tools.table.TableClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Migrates a table from DynamoDB: applies one full or incremental {@link TableExport} to a table in this cluster, or
 * with {@code --verify} compares the two.
 *
 * <p>{@link #apply} first checks that the export may follow the last one ({@link ImportPosition}), and reads the files
 * once to find damage. Then it writes the items, and updates the {@link SavedPosition} after each chunk so that it can
 * resume. Only one chunk is in memory.
 */
final class Migration {
    private final ProgressLine line = new ProgressLine();
    /** The entries that the current pass has finished, including those that it skipped at the beginning. */
    private long done;

    private final Comparison comparison;
    private final TableExport export;
    private final Table table;
    private final TableClient client;

    Migration(TableExport export, Table table, TableClient client) {
        this.export = export;
        this.table = table;
        this.client = client;
        this.comparison = new Comparison(table, client);
    }

    MigrationResult apply(SavedPosition saved, boolean restarts) throws IOException, InterruptedException {
        ImportPosition.Export next = export.description();
        // Null if no export has been applied to the table yet.
        ImportPosition last = saved.read();
        Optional<Rejection> rejection = last == null
                ? ImportPosition.rejectionOfFirst(next, client.count(1, count -> {}) == 0)
                : last.rejectionOf(next);
        if (rejection.isPresent()) {
            throw new IOException("table " + table.name() + " can't take this export: "
                    + rejection.get().reason());
        }
        ImportPosition start = last == null || restarts ? new ImportPosition(next, 0) : last.at(next);
        if (start.entriesDone() > 0) {
            System.err.println("continuing after record " + start.entriesDone());
        }
        // Nothing is written until all files have been checked.
        pass("checked", start.entriesDone(), changes -> {});
        saved.write(start);
        pass("imported", start.entriesDone(), changes -> {
            inBatches(changes, client::write);
            // pass() adds this chunk to done only afterwards.
            saved.write(new ImportPosition(next, done + changes.size()));
        });
        return result();
    }

    MigrationResult verify() throws IOException, InterruptedException {
        pass("compared", 0, changes -> inBatches(changes, comparison::check));
        // A full export has no start time. All items of the table that it does not name are extra.
        if (export.description().from() == null) {
            comparison.countOthers(line);
        }
        return result();
    }

    /** Reads the export in chunks, beginning after {@code from} entries, and shows the progress. */
    private void pass(String verb, long from, TableExport.Chunks work) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        long total = export.description().entries();
        done = from;
        export.read(table, from, changes -> {
            work.accept(changes);
            done += changes.size();
            line.show(done + " of " + total + " records " + verb
                    + Units.timeLeft((System.nanoTime() - beganNanos) / 1e9, done - from, total - done));
        });
        line.clear();
    }

    private static void inBatches(List<ItemChange> changes, Consumer<List<ItemChange>> task) {
        inParallel(LiveCopy.batches(changes), task, () -> {});
    }

    /** Throws the first failure of a task, when none is running any more. */
    static <T> void inParallel(List<T> all, Consumer<T> task, Runnable show) {
        try {
            Workers.forEach(all, task::accept, done -> show.run());
        } catch (IOException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestFailedException("interrupted", true);
        }
    }

    private MigrationResult result() {
        ImportPosition.Export read = export.description();
        return comparison.result(read.id(), read.to(), read.entries());
    }
}
