package dev.gramme.protocol.changes;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.codec.FieldCodec;
import dev.gramme.protocol.core.history.ValueChange;
import dev.gramme.protocol.message.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A batch of events in a shard, which never changes once the {@link Publisher} has appended it. The head holds the
 * latest page, and each is copied to a key of its own, which expires.
 *
 * @param number from 1
 * @param wallMillis by the publisher's clock
 * @param sinceMillis in a stream of keys, none of them was deleted or has expired before this time; 0 if unknown. It is
 *     stored like the link
 */
public record Page(long number, long wallMillis, List<Entry> entries, Link link, long sinceMillis) {
    private static final Pattern SINCE = Pattern.compile(";since=([0-9]{1,18})");

    /** Stands for a page that does not exist, and for the head of a shard without pages. */
    static final Page NONE = new Page(/* number= */ 0, /* wallMillis= */ 0, List.of(), Link.NONE);

    static final int MAX_ENTRIES = 1_000;

    /** A page ends with the entry that reaches this size, and so does an answer to a reader. */
    static final int MAX_BYTES = 1 << 20;

    /** Readers begin with pages up to this age. */
    static final int KEPT_SECONDS = ChangeStream.KEPT_SECONDS;

    /** A page expires so much later, so that a reader that begins with the oldest one can go on. */
    static final int GRACE_SECONDS = 3_600;

    /** @param change the old and the new version; null if the stream only tells which keys have changed */
    public record Entry(Key key, @Nullable ValueChange change) {
        int sizeBytes() {
            return key.sizeBytes() + (change == null ? 0 : change.sizeBytes());
        }
    }

    /**
     * Ties a page to those before it. If nodes lose data, the head may go back to an earlier page, and page numbers are
     * then used again. The link lets a reader notice that, because its {@link Position} has the stamp of the last page
     * that it has seen. It is stored as parameters of the page's content type.
     *
     * @param stamp tells this page from any other with its number, and rises from page to page; 0 in a page that an
     *     earlier release has stored without one
     * @param previous the stamp of the page before
     * @param first the number of the page since which none is known to be lost
     * @param isLast whether the shard ends with this page, which has no entries then
     */
    record Link(long stamp, long previous, long first, boolean isLast) {
        static final Link NONE = new Link(/* stamp= */ 0, /* previous= */ 0, /* first= */ 1, /* isLast= */ false);

        private static final int STAMPS_PER_MILLI = 10_000;
        private static final String TYPE = "application/octet-stream";
        private static final Pattern PARAMETERS =
                Pattern.compile(";stamp=([0-9]{1,18});previous=([0-9]{1,18});first=([0-9]{1,18});last=(true|false)");

        /**
         * Returns the stamp for the next page. It begins with the time, so stamps still rise after pages were lost.
         *
         * @param salt tells two pages apart even if the clock is behind this stamp
         */
        long nextStamp(long wallMillis, long salt) {
            return Math.max(wallMillis, stamp / STAMPS_PER_MILLI + 1) * STAMPS_PER_MILLI
                    + Math.floorMod(salt, STAMPS_PER_MILLI);
        }

        private static Link in(String contentType) {
            Matcher parts = PARAMETERS.matcher(contentType);
            if (!parts.find()) {
                return NONE;
            }
            return new Link(
                    Long.parseLong(parts.group(1)),
                    Long.parseLong(parts.group(2)),
                    Long.parseLong(parts.group(3)),
                    Boolean.parseBoolean(parts.group(4)));
        }

        private String contentType() {
            return equals(NONE)
                    ? TYPE
                    : TYPE + ";stamp=" + stamp + ";previous=" + previous + ";first=" + first + ";last=" + isLast;
        }
    }

    Page(long number, long wallMillis, List<Entry> entries, Link link) {
        this(number, wallMillis, entries, link, /* sinceMillis= */ 0);
    }

    static long sizeBytes(List<Entry> entries) {
        return entries.stream().mapToLong(Entry::sizeBytes).sum();
    }

    Page withoutEntries() {
        return new Page(number, wallMillis, List.of(), link);
    }

    /** Returns the position of an entry of this page, or that behind the page if it has no such entry. */
    Position at(Shard shard, int index) {
        return index < entries.size() ? new Position(shard, number, index, link.stamp) : behind(shard);
    }

    /** Returns the position after this page, which is the beginning of the next. */
    Position behind(Shard shard) {
        return new Position(shard, number + 1, 0, link.stamp);
    }

    /**
     * Whether a reader at a position in this page has come by way of these pages, and not of lost ones. It has the
     * stamp of this page if it has seen a part of it, and otherwise that of the page before.
     */
    boolean continues(Position position) {
        return position.stamp() == link.stamp || (position.index() == 0 && position.stamp() == link.previous);
    }

    /** Decodes the page in a key's value; {@link #NONE} if the key has no value. */
    static Page in(GetOutcome.Read read) {
        return read.visible().latestValue() instanceof Version version ? in(version) : NONE;
    }

    static Page in(Version version) {
        Link link = Link.in(version.content().contentType());
        ByteReader in = new ByteReader(version.content().value());
        Matcher since = SINCE.matcher(version.content().contentType());
        long sinceMillis = since.find() ? Long.parseLong(since.group(1)) : 0;
        Page page = new Page(in.varint("a page"), in.int64("the time of a page"), new ArrayList<>(), link, sinceMillis);
        while (in.remaining() > 0) {
            page.entries.add(new Entry(FieldCodec.readKey(in), in.flag("a change") ? ValueChange.read(in) : null));
        }
        return page;
    }

    Content encode() {
        ByteWriter out = new ByteWriter(256).varint(number).int64(wallMillis);
        for (Entry entry : entries) {
            FieldCodec.writeKey(out, entry.key).flag(entry.change != null);
            if (entry.change != null) {
                entry.change.write(out);
            }
        }
        return Content.value(out.toBytes(), link.contentType() + (sinceMillis == 0 ? "" : ";since=" + sinceMillis));
    }
}
