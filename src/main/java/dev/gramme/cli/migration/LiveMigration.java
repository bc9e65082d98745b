package dev.gramme.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.MigrationResult;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemChange;
import dev.gramme.model.table.Table;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.migration.CopyPosition;
import dev.gramme.protocol.migration.LiveCopy;
import dev.gramme.protocol.migration.TableRepair;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.rest.LeasedPosition;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.NamedBucket;
import dev.gramme.tools.table.SourceTable;
import dev.gramme.tools.table.TableClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Runs a {@link LiveCopy} into a table of this cluster, and shows its progress. */
final class LiveMigration implements LiveCopy.Effects {
    /** Lambda polls a shard equally often. */
    private static final long MIN_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int STALE_SECONDS = 3;
    private static final int TARGET_PAGE_ITEMS = 250;

    private final ProgressLine line = new ProgressLine();
    private final SourceTable source;
    private final Table table;
    private final TableClient target;
    private final LeasedPosition saved;
    private final BooleanSupplier isTargetDeleted;
    private long shownNanos = System.nanoTime();
    private String progress = "reading the source";
    private boolean mayBeWriting;

    LiveMigration(SourceTable source, NamedBucket into, RestClient nodes, LeasedPosition saved, Duration giveUp) {
        this.source = source;
        this.table = Objects.requireNonNull(into.table());
        this.isTargetDeleted = () ->
                Retries.within(giveUp).run(() -> nodes.bucket(into.bucket())).table() == null;
        this.target = TableClient.at(nodes, table.name(), () -> Retries.within(giveUp), saved::check);
        this.saved = saved;
    }

    MigrationResult run(boolean finishes, boolean verifies) throws IOException, InterruptedException {
        try {
            CopyPosition end = follow(finishes);
            mayBeWriting = false;
            Comparison comparison = new Comparison(table, target);
            long records = verifies ? compare(comparison) : end.scanned() + end.records();
            return comparison.result(end.stream(), Instant.ofEpochMilli(end.listedMillis()), records);
        } finally {
            line.clear();
            // After a failure, a node may still be at work on a write.
            if (!mayBeWriting) {
                saved.release();
            }
        }
    }

    private CopyPosition follow(boolean finishes) throws IOException, InterruptedException {
        // This instance of the command may have stood by for a long time.
        requireTarget();
        CopyPosition start = saved.read().isEmpty()
                ? LiveCopy.begin(source, target.count(1, count -> {}) == 0, wallMillis())
                : CopyPositions.parse(saved.read());
        LiveCopy copy = new LiveCopy(source, table.key().names(), this, start);
        if (start.isFinished()) {
            System.err.println("the import of " + start.stream() + " has already ended, so nothing is written");
            return start;
        }
        ObjectNode description = source.describe();
        LiveCopy.checkTarget(table, Table.of(description).key());
        if (!saved.read().isEmpty()) {
            System.err.println("continuing after " + Units.count(start.scanned(), "item") + " and "
                    + Units.count(start.records(), "change"));
        }
        save(start);
        mayBeWriting = true;
        TableRepair repair = newRepair();
        for (boolean hasAnnounced = false; ; ) {
            long beganNanos = System.nanoTime();
            if (finishes) {
                copy.finishingRound(repair);
            } else {
                copy.round();
            }
            requireTarget();
            if (copy.position().isFinished()) {
                line.end(
                        finishes
                                ? "the table has all writes of the source"
                                : "the source's stream has ended, and all its changes are applied");
                return copy.position();
            }
            if (copy.position().segments().isEmpty() && !hasAnnounced) {
                hasAnnounced = true;
                line.end("all items are copied. "
                        + (finishes
                                ? "They are compared once the source's writers and its TTL have been quiet for a few seconds"
                                : nextStep(source.describe().path(Table.DESCRIPTION))));
            }
            show(describe(copy, description.at("/Table/ItemCount").asLong()));
            TimeUnit.NANOSECONDS.sleep(beganNanos + MIN_ROUND_NANOS - System.nanoTime());
        }
    }

    private TableRepair newRepair() {
        List<String> keyNames = table.key().names();
        return new TableRepair(
                source,
                new SourceTable(target, keyNames, TARGET_PAGE_ITEMS, Integer.MAX_VALUE, used -> {}),
                () -> target.count(Long.MAX_VALUE, count -> show(count + " items of the table counted")),
                keyNames,
                this,
                compared -> {
                    requireTarget();
                    show(compared + " items compared");
                });
    }

    static String nextStep(JsonNode source) {
        return TableDescription.isGlobal(source)
                ? "The source is a global table, whose stream stays enabled. Once the lag is small, stop the writers"
                        + " in all regions, interrupt this command, and run it again with --finish"
                : "Once the lag is small, stop the writers and then disable the source's stream";
    }

    /** The writes name the table, so they would go on into a new one, which lacks the items copied so far. */
    private void requireTarget() {
        if (isTargetDeleted.getAsBoolean()) {
            String message = "table " + table.name() + " was deleted during the import";
            throw new UncheckedIOException(message, new IOException(message));
        }
    }

    /** @param estimate of the source's items, which may be hours old */
    private static String describe(LiveCopy copy, long estimate) {
        CopyPosition at = copy.position();
        boolean isCopying = !at.segments().isEmpty();
        return (isCopying ? "copying: " : "following: ") + at.scanned()
                + (isCopying && estimate > at.scanned() ? " of about " + estimate : "") + " items, "
                + Units.count(at.records(), "change") + ", lag " + Units.seconds(copy.lagMillis() / 1_000);
    }

    private void show(String text) {
        progress = text;
        shownNanos = System.nanoTime();
        line.show(text);
    }

    /** Returns the number of the source's items. */
    private long compare(Comparison comparison) {
        SortedMap<Integer, Item> segments = CopyPosition.allSegments();
        long compared = 0;
        while (!segments.isEmpty()) {
            show(compared + " items compared");
            List<ItemChange> items = LiveCopy.scan(source, table.key().names(), this, segments);
            Migration.inParallel(LiveCopy.batches(items), comparison::check, () -> {});
            compared += items.size();
        }
        comparison.countOthers(line);
        return compared;
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public void runAll(List<Runnable> tasks) {
        Migration.inParallel(tasks, Runnable::run, () -> {
            // While a side does not answer, the last lag must not pass for the current one.
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - shownNanos);
            line.show(progress + (seconds < STALE_SECONDS ? "" : ", as of " + Units.seconds(seconds) + " ago"));
        });
    }

    @Override
    public void write(List<ItemChange> changes) {
        target.write(changes);
    }

    @Override
    public void save(CopyPosition position) {
        saved.save(CopyPositions.text(position));
    }
}
