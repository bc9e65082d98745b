package dev.gramme.protocol.backup;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.StringJoiner;

/** Writes leaves of a Merkle tree as text, such as {@code 3,17-20}, for the requests of a backup. */
public final class LeafRanges {
    private static final int MAX_DIGITS = 6;

    private LeafRanges() {}

    public static String text(BitSet leaves) {
        StringJoiner text = new StringJoiner(",");
        for (int first = leaves.nextSetBit(0); first >= 0; ) {
            int end = leaves.nextClearBit(first);
            text.add(end == first + 1 ? Integer.toString(first) : first + "-" + (end - 1));
            first = leaves.nextSetBit(end);
        }
        return text.toString();
    }

    /**
     * Reads such a text.
     *
     * @param leaves how many a tree has
     * @throws MalformedException if it is anything else than ranges in ascending order
     */
    public static List<Message.LeafRange> parse(String text, int leaves) {
        List<Message.LeafRange> ranges = new ArrayList<>();
        int next = 0;
        for (String range : text.split(",", -1)) {
            int dash = range.indexOf('-');
            int first = number(dash < 0 ? range : range.substring(0, dash));
            int last = dash < 0 ? first : number(range.substring(dash + 1));
            if (first < next || last < first || last >= leaves) {
                throw new MalformedException("leaves must be numbers or ranges from 0 to " + (leaves - 1)
                        + " in ascending order, such as 3,17-20, not '" + text + "'");
            }
            ranges.add(new Message.LeafRange(first, last));
            next = last + 1;
        }
        return ranges;
    }

    /** Returns -1 if {@code digits} is no number, or a very long one. */
    private static int number(String digits) {
        boolean isNumber = !digits.isEmpty()
                && digits.length() <= MAX_DIGITS
                && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        return isNumber ? Integer.parseInt(digits) : -1;
    }
}
