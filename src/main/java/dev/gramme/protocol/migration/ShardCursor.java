package dev.gramme.protocol.migration;

import dev.gramme.protocol.migration.CopyPosition.InShard;
import dev.gramme.protocol.migration.LiveSource.StreamRecord;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads one shard of the source's stream, a page at a time. */
final class ShardCursor {
    /**
     * One empty page proves nothing, because DynamoDB returns them between records too. This many in a row, for an
     * hour, count as having caught up. Otherwise a quiet shard that never closes would seem to fall a day behind.
     */
    private static final int EMPTY_PAGES_AT_TIP = 1_000;

    private static final long EMPTY_MILLIS_AT_TIP = TimeUnit.HOURS.toMillis(1);

    private final String id;
    private InShard position;
    private @Nullable String iterator;
    private List<StreamRecord> page = List.of();
    private int emptyPages;
    private long emptySinceMillis;

    ShardCursor(String id, InShard position) {
        this.id = id;
        this.position = position;
    }

    /** The position after {@link #page}. */
    InShard position() {
        return position;
    }

    List<StreamRecord> page() {
        return page;
    }

    void advance(LiveSource source, String stream, Set<String> listed, long nowMillis) {
        page = List.of();
        try {
            if (iterator == null) {
                emptyPages = 0;
                iterator = source.iterator(stream, id, position.sequence());
            }
            LiveSource.Records found = source.records(iterator);
            iterator = found == null ? null : found.next();
            if (found != null) {
                page = found.records();
                position = afterPage(nowMillis);
            }
        } catch (LiveSource.GoneException e) {
            if (nowMillis - position.recordMillis() < CopyPosition.KEPT_MILLIS) {
                throw LiveCopy.mustStartOver("the source's stream has lost recent records of " + id);
            }
            // Only expired records are gone, and LiveCopy checks that it needs none of those.
            iterator = null;
            position = new InShard("", 0, position.readUntilMillis(), !listed.contains(id));
        }
    }

    private InShard afterPage(long nowMillis) {
        long readUntil = position.readUntilMillis();
        if (!page.isEmpty()) {
            emptyPages = 0;
            StreamRecord last = page.getLast();
            return new InShard(
                    last.sequence(), last.wallMillis(), Math.max(readUntil, last.wallMillis()), iterator == null);
        }
        if (emptyPages++ == 0) {
            emptySinceMillis = nowMillis;
        } else if (emptyPages >= EMPTY_PAGES_AT_TIP && nowMillis - emptySinceMillis >= EMPTY_MILLIS_AT_TIP) {
            emptyPages = 0;
            readUntil = Math.max(readUntil, emptySinceMillis);
        }
        return new InShard(position.sequence(), position.recordMillis(), readUntil, iterator == null);
    }
}
