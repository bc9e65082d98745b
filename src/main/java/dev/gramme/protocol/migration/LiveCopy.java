package dev.gramme.protocol.migration;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemChange;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Table;
import dev.gramme.protocol.migration.CopyPosition.InShard;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Copies a table and its changes in rounds. After any exception, only a new instance can continue. */
public final class LiveCopy {
    private static final int BATCH_ITEMS = 25;

    /** New shards normally follow the end of their parent, which causes a listing at once. */
    private static final long LIST_EVERY_MILLIS = 5_000;

    /** Beyond this lag the Scan leaves all capacity to the stream, whose records expire. */
    private static final long MAX_LAG_FOR_SCAN_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** Everything else that the copy needs from outside. */
    public interface Effects {
        long wallMillis();

        /** Runs the tasks, perhaps concurrently, and returns or throws only when none is running. */
        void runAll(List<Runnable> tasks);

        /** Writes to the target. Tasks call it concurrently. */
        void write(List<ItemChange> changes);

        void save(CopyPosition position);
    }

    /** The copy could lose writes if it went on. The message is for the user. */
    public static final class UnsafeException extends RuntimeException {
        UnsafeException(String message) {
            super(message);
        }
    }

    private final LiveSource source;
    private final List<String> keyNames;
    private final Effects effects;
    private final SortedMap<String, ShardCursor> cursors = new TreeMap<>();
    private CopyPosition position;
    private Set<String> listed = Set.of();
    private long listedMillis;
    private boolean mustList = true;
    private boolean areAllShardsKnown;
    private long lagMillis;

    public LiveCopy(LiveSource source, List<String> keyNames, Effects effects, CopyPosition position) {
        this.source = source;
        this.keyNames = keyNames;
        this.effects = effects;
        this.position = position;
        this.listedMillis = position.listedMillis();
        position.shards().forEach((id, at) -> cursors.put(id, new ShardCursor(id, at)));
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

    static UnsafeException mustStartOver(String reason) {
        return new UnsafeException(reason + ". Delete the table in this cluster, and start over");
    }

    public CopyPosition position() {
        return position;
    }

    /** The age of the last round's newest record in the shard that is furthest behind; 0 if it found none. */
    public long lagMillis() {
        return lagMillis;
    }

    /** Each step ends before the next begins, or a stale page of the Scan could overwrite a newer item. */
    public void round() {
        lagMillis = 0;
        List<Item> changed = position.hasStreamEnded() ? List.of() : readStream();
        forEach(batches(changed.stream().distinct().toList()), this::copy);
        boolean hasEnded = position.hasStreamEnded();
        if (!hasEnded && areAllShardsKnown && open().isEmpty()) {
            requireSameStream();
            hasEnded = true;
        }

        SortedMap<Integer, Item> segments = new TreeMap<>(position.segments());
        List<ItemChange> scanned =
                lagMillis > MAX_LAG_FOR_SCAN_MILLIS ? List.of() : scan(source, keyNames, effects, segments);
        forEach(batches(scanned), effects::write);

        SortedMap<String, InShard> shards = new TreeMap<>();
        cursors.forEach((id, cursor) -> shards.put(id, cursor.position()));
        position = new CopyPosition(
                position.stream(),
                listedMillis,
                hasEnded,
                shards,
                segments,
                position.scanned() + scanned.size(),
                position.records() + changed.size());
        effects.save(position);
    }

    /** Reads a page of each open shard, and returns the keys of its records. */
    private List<Item> readStream() {
        requireNoneMissed();
        long nowMillis = effects.wallMillis();
        if (mustList || Math.abs(nowMillis - listedMillis) >= LIST_EVERY_MILLIS) {
            list(nowMillis);
        }
        List<ShardCursor> open = open();
        forEach(open, cursor -> cursor.advance(source, position.stream(), listed, nowMillis));
        // The process may have been suspended since the first check.
        requireNoneMissed();
        mustList = open.isEmpty() || open().size() < open.size();
        List<Item> keys = new ArrayList<>();
        for (ShardCursor cursor : open) {
            cursor.page().forEach(record -> keys.add(record.key()));
            if (!cursor.page().isEmpty()) {
                lagMillis = Math.max(
                        lagMillis, effects.wallMillis() - cursor.position().recordMillis());
            }
        }
        return keys;
    }

    private void list(long nowMillis) {
        LiveSource.Listing listing = source.shards(position.stream());
        if (listing.status().equals("DISABLED")) {
            // The status may be newer than the shards in the same answer.
            listing = source.shards(position.stream());
            areAllShardsKnown = true;
        }
        listed = listing.shards();
        listed.forEach(id -> cursors.putIfAbsent(id, new ShardCursor(id, InShard.beginning(listedMillis))));
        cursors.entrySet().removeIf(each -> each.getValue().position().hasEnded() && !listed.contains(each.getKey()));
        listedMillis = nowMillis;
    }

    private List<ShardCursor> open() {
        return cursors.values().stream()
                .filter(cursor -> !cursor.position().hasEnded())
                .toList();
    }

    private void requireNoneMissed() {
        if (position.mayHaveMissedRecords(effects.wallMillis())) {
            throw mustStartOver(
                    "the copy is more than 23 hours behind, so the source's stream may have dropped changes");
        }
    }

    private void requireSameStream() {
        String latest = source.latestStream();
        if (!latest.isEmpty() && !latest.equals(position.stream())) {
            String streams = position.stream() + ", but the source's stream is now " + latest;
            // After the cut-over, nobody should be told to delete the table.
            throw position.isFinished()
                    ? new UnsafeException("it is a finished copy of " + streams + ". Import that into a new table")
                    : mustStartOver("the copy follows " + streams);
        }
        // The stream's keys would be looked up in the wrong table, and their items deleted.
        if (latest.isEmpty()
                && !position.hasStreamEnded()
                && source.shards(position.stream()).status().equals("ENABLED")) {
            throw new UnsafeException("the copy follows " + position.stream()
                    + ", which belongs to another table. Name the source with which the import began");
        }
    }

    private void copy(List<Item> keys) {
        Map<Item, Item> found = new LinkedHashMap<>();
        source.read(keys).forEach(item -> found.put(item.only(keyNames), item));
        effects.write(
                keys.stream().map(key -> new ItemChange(key, found.get(key))).toList());
    }

    /** Reads a page of each segment, advances {@code segments}, and removes those that have ended. */
    public static List<ItemChange> scan(
            LiveSource source, List<String> keyNames, Effects effects, SortedMap<Integer, Item> segments) {
        LiveSource.Items[] pages = new LiveSource.Items[CopyPosition.SEGMENTS];
        List<Runnable> reads = new ArrayList<>();
        segments.forEach((segment, after) -> reads.add(() -> pages[segment] = source.scan(segment, after)));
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

    private <T> void forEach(List<T> all, Consumer<T> task) {
        effects.runAll(
                all.stream().<Runnable>map(each -> () -> task.accept(each)).toList());
    }
}
