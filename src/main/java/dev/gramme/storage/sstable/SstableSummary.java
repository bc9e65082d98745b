package dev.gramme.storage.sstable;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * The facts about one SSTable of a partition's file that stay in memory while the file is open. With them, reads skip
 * the SSTable or find the right one of its Bloom filters, each of which covers a range of tokens, and merges are
 * planned.
 *
 * @param sections a bit for each {@link Section} (part of the SSTable) with entries, by its ordinal, and
 *     {@link #DIGEST_PAGES}
 * @param storedBytes about how much of the file the SSTable takes
 * @param weight the uncompressed size of the SSTable's states and their removals: see {@link SstableEntry#weight}
 * @param filterStarts the lowest token of each filter
 * @param lastToken the highest token of the last filter
 * @param earliest the earliest time at which a key may be purged or expire, for each group of {@link Deadlines}
 */
@SuppressWarnings("ArrayRecordComponent")
record SstableSummary(
        int sections, long storedBytes, long weight, long[] filterStarts, long lastToken, Map<Integer, Long> earliest) {
    /** The bit that says that the SSTable has {@link DigestPages}. Older versions ignore it. */
    static final int DIGEST_PAGES = 1 << 31;

    SstableSummary {
        earliest = Map.copyOf(earliest);
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(64)
                .int32(sections)
                .varint(storedBytes)
                .varint(weight)
                .count(filterStarts.length);
        Arrays.stream(filterStarts).forEach(out::int64);
        out.int64(lastToken);
        new TreeMap<>(earliest).forEach((group, millis) -> out.u8(group).int64(millis));
        return out.toBytes().array();
    }

    static SstableSummary decode(byte[] bytes) {
        ByteReader in = new ByteReader(Bytes.of(bytes));
        int sections = in.int32("sections");
        long storedBytes = in.varint("a size");
        long weight = in.varint("a weight");
        long[] filterStarts = new long[in.items("filters", Long.BYTES)];
        Arrays.setAll(filterStarts, filter -> in.int64("a token"));
        long lastToken = in.int64("a token");
        Map<Integer, Long> earliest = new HashMap<>();
        while (in.remaining() > 0) {
            earliest.put(in.u8("a group"), in.int64("a deadline"));
        }
        return new SstableSummary(sections, storedBytes, weight, filterStarts, lastToken, earliest);
    }

    /**
     * Whether the SSTable may have tokens in the range that a scan reads.
     *
     * @param first the range's first token
     * @param isBeyond whether a token lies behind the range's end. It is asked only about tokens above {@code first}
     */
    boolean overlaps(long first, LongPredicate isBeyond) {
        // An SSTable without states has no filter. One that begins before the range overlaps it, and isBeyond must not
        // be asked: for the scan of one Merkle leaf, it is true on both sides of that leaf.
        return filterStarts.length > 0
                && Long.compareUnsigned(first, lastToken) <= 0
                && (Long.compareUnsigned(filterStarts[0], first) <= 0 || !isBeyond.test(filterStarts[0]));
    }

    /** The number of the filter that covers the token; -1 if the token lies outside the SSTable. */
    int filterOf(long token) {
        if (Long.compareUnsigned(token, lastToken) > 0) {
            return -1;
        }
        int low = 0;
        int high = filterStarts.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Long.compareUnsigned(filterStarts[middle], token) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }
}
