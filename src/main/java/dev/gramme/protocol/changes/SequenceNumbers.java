package dev.gramme.protocol.changes;

import dev.gramme.model.table.Refusal;
import dev.gramme.protocol.message.Shard;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts between a {@link Position} and the sequence number of a record in DynamoDB Streams. The number consists of
 * these decimal digits:
 *
 * <ul>
 *   <li>1 if the position has no stamp; otherwise 2 and the stamp in 18 digits;
 *   <li>the page in 15 digits, the index within it in 4, and the shard in 1.
 * </ul>
 *
 * <p>The stamp comes first, so the numbers of a shard still rise after it has lost pages.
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

    /** Returns the number of a closed shard's last page, which has no records. */
    public static String ofLastPage(Position end) {
        return of(new Position(end.shard(), end.page() - 1, 0, end.stamp()));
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
