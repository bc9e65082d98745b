package dev.gramme.protocol.index;

import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.OrderedNumbers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks an index for the values whose first field equals a text or a number.
 *
 * <p>Numbers come before texts in the second field. A bound limits texts, and if it looks like a number also numbers.
 * So "from 2026" finds the text 2026-01 and the number 2026.5.
 *
 * @param from the lowest second field; null for all
 * @param to the first second field above the range; null for all
 * @param prefix with which the second field begins, which must be a text then; null for all
 */
public record IndexQuery(
        String bucket,
        Index index,
        Bytes equal,
        @Nullable Bytes from,
        @Nullable Bytes to,
        @Nullable Bytes prefix,
        boolean backwards) {

    /**
     * Returns the ranges of entries that are left to list, in their order.
     *
     * @param last the sort key of the last entry that was listed; null at the beginning
     */
    public List<KeyRange> ranges(@Nullable Bytes last) {
        List<KeyRange> ranges = new ArrayList<>(2);
        if (from == null && to == null && prefix == null) {
            add(Bytes.EMPTY, null, last, ranges);
            return ranges;
        }
        if (prefix == null && isNumberOrOpen(from) && isNumberOrOpen(to)) {
            add(bound(from, true, OrderedNumbers.NEGATIVE), bound(to, true, Field.TEXT), last, ranges);
        }
        Bytes low = bound(from, false, Field.TEXT);
        Bytes high = bound(to, false, Field.TEXT + 1);
        if (prefix != null) {
            Bytes first = bound(prefix, false, Field.TEXT);
            Bytes behind = bound(prefix.afterPrefix(), false, Field.TEXT + 1);
            low = first.compareTo(low) > 0 ? first : low;
            high = behind.compareTo(high) < 0 ? behind : high;
        }
        add(low, high, last, ranges);
        return backwards ? ranges.reversed() : ranges;
    }

    private static boolean isNumberOrOpen(@Nullable Bytes bound) {
        return bound == null || new Field(bound, true).number() != null;
    }

    /** Returns the lowest sort key with this second field. */
    private static Bytes bound(@Nullable Bytes second, boolean isNumber, int otherwise) {
        return second == null ? Bytes.of(new byte[] {(byte) otherwise}) : Entries.beginningOfSortKeys(second, isNumber);
    }

    private void add(Bytes lowest, @Nullable Bytes behind, @Nullable Bytes last, List<KeyRange> ranges) {
        Bytes low = last != null && !backwards && last.compareTo(lowest) >= 0 ? last.next() : lowest;
        Bytes high = last != null && backwards && (behind == null || last.compareTo(behind) < 0) ? last : behind;
        if (high == null || low.compareTo(high) < 0) {
            ranges.add(KeyRange.ofRecords(Entries.bucketOf(bucket, index), Entries.keyOf(equal), low, high, backwards));
        }
    }

    /** Returns the name of a listed entry's value; null if its field is a text that spells the number differently. */
    public @Nullable FullName valueOf(FullName entry) {
        Entries.Parts parts = Entries.Parts.of(entry.sort());
        return parts.spelling().isEmpty() || parts.spelling().equals(equal) ? parts.value() : null;
    }

    /**
     * Whether a value that was read still has this entry.
     *
     * @param partitions Q
     */
    public boolean isStillTrue(FullName entry, Key key, GetOutcome.Read read, int partitions) {
        return Entries.of(key, read.visible(), List.of(index), partitions).keySet().stream()
                .anyMatch(present -> present.fullName().equals(entry));
    }
}
