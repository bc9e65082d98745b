package dev.gramme.protocol.changes;

import dev.gramme.protocol.message.Shard;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A reader's offset in a shard, which names the next event to read. The page need not exist yet. Clients get the
 * position as {@link #text}, and it is valid at every node.
 *
 * @param page from 1
 * @param index within the page, from 0
 * @param stamp the stamp of the last page of which the reader has seen anything; 0 if there is none. If nodes lose
 *     pages and use their numbers again, it shows that the reader has missed something
 */
public record Position(Shard shard, long page, int index, long stamp) {
    private static final int RADIX = 36;
    private static final Pattern TEXT =
            Pattern.compile("([0-9a-z]{1,12})-([0-9]{1,2})-([1-9][0-9]{0,14})-([0-9]{1,4})(?:-([0-9a-z]{1,12}))?");

    /** Returns the position before the shard's first page. */
    public static Position first(Shard shard) {
        return new Position(shard, /* page= */ 1, /* index= */ 0, /* stamp= */ 0);
    }

    /** Returns null if the text is no position. */
    public static @Nullable Position parse(String bucket, String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        Shard shard = new Shard(bucket, Long.parseLong(parts.group(1), RADIX), Integer.parseInt(parts.group(2)));
        long stamp = parts.group(5) == null ? 0 : Long.parseLong(parts.group(5), RADIX);
        return new Position(shard, Long.parseLong(parts.group(3)), Integer.parseInt(parts.group(4)), stamp);
    }

    public String text() {
        String place = Long.toString(shard.stream(), RADIX) + '-' + shard.number() + '-' + page + '-' + index;
        return stamp == 0 ? place : place + '-' + Long.toString(stamp, RADIX);
    }
}
