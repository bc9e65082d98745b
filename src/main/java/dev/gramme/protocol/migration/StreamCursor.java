package dev.gramme.protocol.migration;

import dev.gramme.model.table.Item;
import dev.gramme.protocol.migration.CopyPosition.InShard;
import dev.gramme.protocol.migration.LiveSource.Listing;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Finds the shards of the source's stream, and reads each with a {@link ShardCursor}. */
final class StreamCursor {
    /** New shards normally follow the end of their parent, which causes a listing at once. */
    private static final long LIST_EVERY_MILLIS = 5_000;

    /**
     * A shard that one listing omits is taken to be younger than that listing. The error is the time between two
     * listings, and up to this long it stays within the spare hour of {@link CopyPosition#KEPT_MILLIS}.
     */
    private static final long LIST_TWICE_AFTER_MILLIS = TimeUnit.MINUTES.toMillis(15);

    private final LiveSource source;
    private final String stream;
    private final LiveCopy.Effects effects;
    private final SortedMap<String, ShardCursor> cursors = new TreeMap<>();
    private long listedMillis;
    private boolean mustList = true;
    private boolean areAllShardsKnown;
    private long lagMillis;

    StreamCursor(LiveSource source, LiveCopy.Effects effects, CopyPosition position) {
        this.source = source;
        this.stream = position.stream();
        this.effects = effects;
        this.listedMillis = position.listedMillis();
        position.shards().forEach((id, at) -> cursors.put(id, new ShardCursor(id, at)));
    }

    /** Reads a page of each unfinished shard, and returns the keys of its records. */
    List<Item> advance() {
        long nowMillis = effects.wallMillis();
        // The wall clock may have gone back, which must not put the next listing off.
        if (mustList || Math.abs(nowMillis - listedMillis) >= LIST_EVERY_MILLIS) {
            list(nowMillis);
        }
        List<ShardCursor> unfinished = unfinished();
        effects.forEach(unfinished, cursor -> cursor.advance(source, stream, nowMillis));
        mustList = unfinished().isEmpty() || unfinished.stream().anyMatch(ShardCursor::mayHaveClosed);
        lagMillis = 0;
        List<Item> keys = new ArrayList<>();
        for (ShardCursor cursor : unfinished) {
            cursor.page().forEach(record -> keys.add(record.key()));
            if (!cursor.page().isEmpty()) {
                lagMillis = Math.max(
                        lagMillis, effects.wallMillis() - cursor.position().recordMillis());
            }
        }
        return keys;
    }

    private void list(long nowMillis) {
        Listing first = source.shards(stream);
        // A listing is no snapshot: it may omit a shard, and its status may be newer than its shards. Usually the next
        // listing makes up for that. But the last one of a disabled stream has no successor, and after a long pause an
        // omitted shard may expire first. So list twice in those cases.
        boolean needsSecond = first.isDisabled() || nowMillis - listedMillis > LIST_TWICE_AFTER_MILLIS;
        Listing second = needsSecond ? source.shards(stream) : first;
        learn(first);
        learn(second);
        Set<String> listed = second.shards().keySet();
        // The source has listed no shard at all. Believing that could end the copy with shards unread, so this listing
        // does not count.
        if (listed.isEmpty()) {
            return;
        }
        areAllShardsKnown |= first.isDisabled() && listed.equals(first.shards().keySet());
        // A finished shard is remembered while it is listed, or it would be read again as a new one. An unfinished one
        // may only be missing from this listing, so it stays until the source denies it too.
        cursors.entrySet()
                .removeIf(each -> !listed.contains(each.getKey())
                        && (each.getValue().position().hasEnded()
                                || each.getValue().isGone()));
        listedMillis = nowMillis;
    }

    /** Every field of a shard is optional, so its child and the stream's status also show that it is closed. */
    private void learn(Listing listing) {
        listing.shards()
                .keySet()
                .forEach(id -> cursors.putIfAbsent(id, new ShardCursor(id, InShard.beginning(listedMillis))));
        if (listing.isDisabled()) {
            cursors.values().forEach(cursor -> cursor.markClosed(""));
        }
        listing.shards().values().forEach(shard -> markClosed(shard.parent(), ""));
        listing.shards().forEach((id, shard) -> {
            if (!shard.endingSequence().isEmpty()) {
                markClosed(id, shard.endingSequence());
            }
        });
    }

    private void markClosed(String id, String endingSequence) {
        if (cursors.get(id) instanceof ShardCursor cursor) {
            cursor.markClosed(endingSequence);
        }
    }

    private List<ShardCursor> unfinished() {
        return cursors.values().stream()
                .filter(cursor -> !cursor.position().hasEnded())
                .toList();
    }

    /** Whether the stream is disabled, and {@link #advance} has returned all its records. */
    boolean hasEnded() {
        return areAllShardsKnown && unfinished().isEmpty();
    }

    /** The age of the last page's newest record in the shard that is furthest behind; 0 if all pages were empty. */
    long lagMillis() {
        return lagMillis;
    }

    long listedMillis() {
        return listedMillis;
    }

    SortedMap<String, InShard> positions() {
        SortedMap<String, InShard> positions = new TreeMap<>();
        cursors.forEach((id, cursor) -> positions.put(id, cursor.position()));
        return positions;
    }
}
