package dev.gramme.protocol.changes;

import dev.gramme.model.table.Refusal;
import dev.gramme.protocol.message.Shard;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts between a {@link Position} in a change stream and the sequence number that the DynamoDB Streams API gives to
 * the event there. The sequence number consists of these decimal digits:
 *
 * <ul>
 *   <li>1 if the position has no stamp; otherwise 2 and the stamp in 18 digits;
 *   <li>the page in 15 digits, the index within it in 4, and the shard in 1, as a table's stream has four.
 * </ul>
 *
 * <p>The stamp comes first, so sequence numbers still rise when page numbers are used again after a loss of data.
 */
public final class SequenceNumbers {
    private static final Pattern NUMBER = Pattern.compile("(?:1|2([0-9]{18}))([0-9]{15})([0-9]{4})([0-9])");

    private SequenceNumbers() {}

    public static String of(Position at) {
        String stamp = at.stamp() == 0 ? "1" : String.format(Locale.ROOT, "2%018d", at.stamp());
        return stamp
                + String.format(
                        Locale.ROOT,
                        "%015d%04d%d",
                        at.page(),
                        at.index(),
                        at.shard().number());
    }

    /**
     * Returns the number of the empty page that closes a shard, given the position after that page. DynamoDB's API
     * reports it as the end of the shard's range.
     */
    public static String ofLastPage(Position end) {
        return of(new Position(end.shard(), end.page() - 1, /* index= */ 0, end.stamp()));
    }

    /** @throws Refusal unless this is a number of the shard */
    public static Position parse(Shard shard, String number) {
        Matcher parts = NUMBER.matcher(number);
        if (!parts.matches()
                || Long.parseLong(parts.group(2)) == 0
                || Integer.parseInt(parts.group(4)) != shard.number()) {
            throw Refusal.invalid("Invalid SequenceNumber for the shard");
        }
        long stamp = parts.group(1) == null ? 0 : Long.parseLong(parts.group(1));
        return new Position(shard, Long.parseLong(parts.group(2)), Integer.parseInt(parts.group(3)), stamp);
    }
}
