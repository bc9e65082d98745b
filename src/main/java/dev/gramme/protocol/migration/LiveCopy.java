package dev.gramme.protocol.migration;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemChange;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Copies a table and its changes in rounds. After any exception, only a new instance can continue. */
public final class LiveCopy {
    private static final int BATCH_ITEMS = 25;

    /** Several times as long as a write usually takes to reach the other regions of a global table. */
    private static final long QUIET_MILLIS = 5_000;

    /** Beyond this lag the Scan leaves all capacity to the stream, whose records expire. */
    private static final long MAX_LAG_FOR_SCAN_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** Everything else that the copy needs from outside. */
    public interface Effects {
        long wallMillis();

        /** Runs the tasks, perhaps concurrently, and returns or throws only when none is running. */
        void runAll(List<Runnable> tasks);

        default <T> void forEach(List<T> all, Consumer<T> task) {
            runAll(all.stream().<Runnable>map(each -> () -> task.accept(each)).toList());
        }

        /** Writes to the target. Tasks call it concurrently. */
        void write(List<ItemChange> changes);

        void save(CopyPosition position);
    }

    /** The copy could lose writes if it went on. The message is for the user. */
    public static class UnsafeException extends RuntimeException {
        UnsafeException(String message) {
            super(message);
        }
    }

    /** The stream can no longer complete the copy, but a {@link TableRepair} can. */
    static final class MissedChangesException extends UnsafeException {
        MissedChangesException(String reason) {
            super(reason + ". Stop the writers and add --finish, which compares all items. Or delete the table in this"
                    + " cluster, and start over");
        }
    }

    private final LiveSource source;
    private final List<String> keyNames;
    private final Effects effects;
    private final StreamCursor stream;
    private CopyPosition position;
    private long changedMillis;

    public LiveCopy(LiveSource source, List<String> keyNames, Effects effects, CopyPosition position) {
        this.source = source;
        this.keyNames = keyNames;
        this.effects = effects;
        this.position = position;
        this.stream = new StreamCursor(source, effects, position);
        this.changedMillis = effects.wallMillis();
        requireSameStream();
    }

    /** Returns the position of a new copy, which must be saved before the first round. */
    public static CopyPosition begin(LiveSource source, boolean isTargetEmpty, long nowMillis) {
        if (!isTargetEmpty) {
            throw new UnsafeException("the table has items already, which the copy would not remove. Use a new table");
        }
        String stream = source.latestStream();
        if (stream.isEmpty() || !source.shards(stream).status().equals("ENABLED")) {
            throw new UnsafeException(
                    "the source has no enabled stream. Enable one of any view type, and wait until the source is active");
        }
        return CopyPosition.first(stream, nowMillis);
    }

    /** @throws UnsafeException unless the target can become equal to a source with this key */
    public static void checkTarget(Table target, KeySchema ofSource) {
        if (!target.key().equals(ofSource)) {
            throw mustStartOver("the table's key differs from the source's");
        }
        if (target.timeToLive() != null || !target.streamView().isEmpty()) {
            throw new UnsafeException(
                    "the table's TTL or stream would act on an incomplete copy. Disable both until the import has ended");
        }
    }

    private static UnsafeException mustStartOver(String reason) {
        return new UnsafeException(reason + ". Delete the table in this cluster, and start over");
    }

    public CopyPosition position() {
        return position;
    }

    /** The age of the last round's newest record in the shard that is furthest behind; 0 if it found none. */
    public long lagMillis() {
        return position.hasStreamEnded() ? 0 : stream.lagMillis();
    }

    /** Each step ends before the next begins, or a stale page of the Scan could overwrite a newer item. */
    public void round() {
        List<Item> changed = position.hasStreamEnded() ? List.of() : readStream();
        effects.forEach(
                batches(changed.stream().distinct().toList()), keys -> effects.write(read(source, keyNames, keys)));
        if (!changed.isEmpty()) {
            changedMillis = effects.wallMillis();
        }
        boolean hasEnded = position.hasStreamEnded();
        // The stream is read to its end. But if the source has another one by now, writes have gone on there, and the
        // copy must not count as finished.
        if (!hasEnded && stream.hasEnded()) {
            requireSameStream();
            hasEnded = true;
        }

        SortedMap<Integer, Item> segments = new TreeMap<>(position.segments());
        boolean mayScan = hasEnded || lagMillis() <= MAX_LAG_FOR_SCAN_MILLIS;
        List<ItemChange> scanned = mayScan ? scan(source, keyNames, effects, segments) : List.of();
        effects.forEach(batches(scanned), effects::write);

        position = new CopyPosition(
                position.stream(),
                stream.listedMillis(),
                hasEnded,
                stream.positions(),
                segments,
                position.scanned() + scanned.size(),
                position.records() + changed.size());
        effects.save(position);
    }

    /**
     * Takes the place of {@link #round} once the user says that the writers have stopped. It follows the stream until
     * that is quiet, and then lets {@code repair} end the copy.
     */
    public void finishingRound(TableRepair repair) {
        try {
            round();
            boolean isQuiet = effects.wallMillis() - changedMillis >= QUIET_MILLIS;
            if (position.isFinished() || !position.segments().isEmpty() || !isQuiet) {
                return;
            }
        } catch (MissedChangesException e) {
            // The stream has dropped changes, but the repair compares all items and needs no stream, so go on. If the
            // repair is interrupted, the saved position still shows the gap.
        }
        // The repair deletes whatever the source lacks, so that must be the very table that was copied.
        if (!requireSameStream()) {
            throw new UnsafeException("the source does not name the stream " + position.stream()
                    + ", so it may be another table, and --finish would delete the wrong items. Name the source with"
                    + " which the import began, or delete the table in this cluster and start over");
        }
        long beganMillis = effects.wallMillis();
        repair.run();
        position = position.finished(beganMillis);
        effects.save(position);
    }

    private List<Item> readStream() {
        requireNoneMissed();
        List<Item> keys = stream.advance();
        // The process may have been suspended since the first check, for so long that records expired before they were
        // read. So check again.
        requireNoneMissed();
        return keys;
    }

    private void requireNoneMissed() {
        if (position.mayHaveMissedRecords(effects.wallMillis())) {
            throw new MissedChangesException(
                    "the copy is more than 23 hours behind, so the source's stream may have dropped changes");
        }
    }

    /** Returns false if the source names no stream, as it may once the copy's is disabled. */
    private boolean requireSameStream() {
        String latest = source.latestStream();
        if (!latest.isEmpty() && !latest.equals(position.stream())) {
            String streams = position.stream() + ", but the source's stream is now " + latest;
            // The source has another stream, so this copy can't follow it. If the copy is finished, applications may be
            // using the table already, so do not advise deleting it.
            throw position.isFinished()
                    ? new UnsafeException("it is a finished copy of " + streams + ". Import that into a new table")
                    : mustStartOver("the copy follows " + streams);
        }
        // The source names no stream, but the copy's stream is still enabled, so the user has named another table. The
        // stream's keys would be looked up there, and the items that it lacks would be deleted.
        if (latest.isEmpty()
                && !position.hasStreamEnded()
                && !position.mayHaveMissedRecords(effects.wallMillis())
                && source.shards(position.stream()).status().equals("ENABLED")) {
            throw new UnsafeException("the copy follows " + position.stream()
                    + ", which belongs to another table. Name the source with which the import began");
        }
        return !latest.isEmpty();
    }

    /** Returns the current state of each key, in the same order. */
    static List<ItemChange> read(TableReader table, List<String> keyNames, List<Item> keys) {
        Map<Item, Item> found = new LinkedHashMap<>();
        table.read(keys).forEach(item -> found.put(item.only(keyNames), item));
        return keys.stream().map(key -> new ItemChange(key, found.get(key))).toList();
    }

    /** Reads a page of each segment, advances {@code segments}, and removes those that have ended. */
    public static List<ItemChange> scan(
            TableReader table, List<String> keyNames, Effects effects, SortedMap<Integer, Item> segments) {
        TableReader.Items[] pages = new TableReader.Items[CopyPosition.SEGMENTS];
        List<Runnable> reads = new ArrayList<>();
        segments.forEach((segment, after) -> reads.add(() -> pages[segment] = table.scan(segment, after)));
        effects.runAll(reads);
        List<ItemChange> items = new ArrayList<>();
        for (int segment : List.copyOf(segments.keySet())) {
            pages[segment].items().forEach(item -> items.add(new ItemChange(item.only(keyNames), item)));
            if (pages[segment].lastKey() instanceof Item last) {
                segments.put(segment, last);
            } else {
                segments.remove(segment);
            }
        }
        return items;
    }

    /** Divides a list into parts that fit into BatchWriteItem. */
    public static <T> List<List<T>> batches(List<T> all) {
        return IntStream.iterate(0, at -> at < all.size(), at -> at + BATCH_ITEMS)
                .mapToObj(at -> all.subList(at, Math.min(all.size(), at + BATCH_ITEMS)))
                .toList();
    }
}
