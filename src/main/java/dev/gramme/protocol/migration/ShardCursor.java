package dev.gramme.protocol.migration;

import dev.gramme.protocol.migration.CopyPosition.InShard;
import dev.gramme.protocol.migration.LiveSource.StreamRecord;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads one shard of the source's stream, a page at a time, and decides when it has ended. */
final class ShardCursor {
    /**
     * One empty page proves nothing, because DynamoDB returns them between records too. This many in a row, for an
     * hour, count as having caught up. Otherwise a quiet shard that never closes would seem to fall a day behind.
     */
    private static final int EMPTY_PAGES_AT_TIP = 1_000;

    private static final long EMPTY_MILLIS_AT_TIP = TimeUnit.HOURS.toMillis(1);

    /**
     * DynamoDB Local sometimes omits the next iterator in the middle of a shard, or reports a valid position as gone.
     * Such an answer is believed only when so many iterators in a row have given it.
     */
    private static final int CONFIRMATIONS = 3;

    /** The API allows a blank answer at the end of a shard, but a broken proxy is the likelier cause. */
    private static final int CONFIRMATIONS_IF_BLANK = 40;

    private final String id;
    private InShard position;
    private @Nullable String iterator;
    private List<StreamRecord> page = List.of();
    private int emptyPages;
    private long emptySinceMillis;
    private boolean isClosed;
    private String endingSequence = "";
    private int endAnswers;
    private int goneAnswers;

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

    /**
     * Notes that the shard takes no more records.
     *
     * @param sequence no record has a higher one; empty if it is unknown
     */
    void markClosed(String sequence) {
        isClosed = true;
        endingSequence = sequence;
    }

    /** Whether the last page had no successor, although no listing has shown the shard closed. */
    boolean mayHaveClosed() {
        return iterator == null && !isClosed;
    }

    /**
     * Whether the source keeps denying even the shard's oldest position. After {@link #CONFIRMATIONS} denials the
     * cursor has moved there, so a further one is about that position.
     */
    boolean isGone() {
        return goneAnswers > CONFIRMATIONS;
    }

    void advance(LiveSource source, String stream, long nowMillis) {
        page = List.of();
        try {
            if (iterator == null) {
                iterator = source.iterator(stream, id, position.sequence());
            }
            LiveSource.Records found = source.records(iterator);
            goneAnswers = 0;
            if (found == null) {
                dropIterator();
            } else {
                iterator = found.next();
                page = found.records();
                position = page.isEmpty() ? afterEmptyPage(found.isBlank(), nowMillis) : afterRecords(nowMillis);
            }
        } catch (LiveSource.GoneException e) {
            dropIterator();
            if (++goneAnswers == CONFIRMATIONS) {
                skipExpiredRecords(nowMillis);
            }
        }
    }

    private void dropIterator() {
        iterator = null;
        emptyPages = 0;
    }

    private void skipExpiredRecords(long nowMillis) {
        if (nowMillis - position.recordMillis() < CopyPosition.KEPT_MILLIS) {
            throw new LiveCopy.MissedChangesException("the source's stream has lost recent records of " + id);
        }
        // The last applied record is so old that it has simply expired. Continue with the oldest record that the shard
        // still has: LiveCopy checks separately that no unread one can have expired.
        position = InShard.beginning(position.readUntilMillis());
    }

    private InShard afterRecords(long nowMillis) {
        emptyPages = 0;
        endAnswers = 0;
        StreamRecord last = page.getLast();
        // The source may date a record in the future, which would hide that the copy falls behind. So cap its time at
        // the present.
        long millis = Math.min(last.wallMillis(), nowMillis);
        return new InShard(
                last.sequence(),
                // A record without a time counts as new here, so that its loss is never taken for expiry.
                millis == 0 ? nowMillis : millis,
                Math.max(position.readUntilMillis(), millis),
                hasEndedAt(last.sequence(), CONFIRMATIONS));
    }

    private InShard afterEmptyPage(boolean isBlank, long nowMillis) {
        long readUntil = position.readUntilMillis();
        if (emptyPages++ == 0) {
            emptySinceMillis = nowMillis;
        } else if (emptyPages >= EMPTY_PAGES_AT_TIP && nowMillis - emptySinceMillis >= EMPTY_MILLIS_AT_TIP) {
            emptyPages = 0;
            readUntil = Math.max(readUntil, emptySinceMillis);
        }
        boolean hasEnded = hasEndedAt(position.sequence(), isBlank ? CONFIRMATIONS_IF_BLANK : CONFIRMATIONS);
        return new InShard(position.sequence(), position.recordMillis(), readUntil, hasEnded);
    }

    /** Only pages that were read after the shard was seen closed count, because it could grow until then. */
    private boolean hasEndedAt(String sequence, int confirmations) {
        if (iterator != null || !isClosed) {
            return false;
        }
        return ++endAnswers >= confirmations || (!sequence.isEmpty() && sequence.equals(endingSequence));
    }
}
