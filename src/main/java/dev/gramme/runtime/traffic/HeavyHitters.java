package dev.gramme.runtime.traffic;

import dev.gramme.model.version.Bytes;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the busiest keys or buckets for {@code gramme top} in fixed memory (Misra and Gries 1982, "Finding Repeated
 * Elements"). Not thread-safe.
 *
 * <p>A <em>name</em> is a bucket with a key, which is empty if buckets are counted. Its hash picks one of 32
 * independent summaries with 8 slots each. If the name has a slot there, it gains a vote. Otherwise it takes a slot
 * without votes, or if there is none, all 8 lose a vote. So only frequent names keep their slots. A count is never too
 * high, and is too low by at most a ninth of its summary's operations: with evenly spread others, by 0.4% of all
 * operations.
 */
final class HeavyHitters {
    private static final int SUMMARY_BITS = 5;
    private static final int WAYS = 8;
    static final int SLOTS = WAYS << SUMMARY_BITS;

    private record Entry(String bucket, Bytes key, Counts counts) {}

    private final int[] hashes = new int[SLOTS];

    /** Misra and Gries's counters. A slot without votes may be taken by another name. */
    private final int[] votes = new int[SLOTS];

    private final @Nullable Entry[] entries = new Entry[SLOTS];

    void count(String bucket, Bytes key, boolean isWrite, long bytes) {
        int hash = (31 * bucket.hashCode() + key.hashCode()) * 0x9E3779B9;
        int first = (hash >>> (Integer.SIZE - SUMMARY_BITS)) * WAYS;
        int free = -1;
        for (int slot = first; slot < first + WAYS; slot++) {
            if (hashes[slot] == hash
                    && entries[slot] instanceof Entry entry
                    && entry.bucket.equals(bucket)
                    && entry.key.equals(key)) {
                votes[slot]++;
                entry.counts.count(isWrite, bytes);
                return;
            }
            free = votes[slot] == 0 ? slot : free;
        }
        if (free < 0) {
            for (int slot = first; slot < first + WAYS; slot++) {
                votes[slot]--;
            }
        } else {
            Counts counts = new Counts();
            counts.count(isWrite, bytes);
            entries[free] = new Entry(bucket, key, counts);
            hashes[free] = hash;
            votes[free] = 1;
        }
    }

    void addTo(Map<Target, Counts> sums) {
        for (Entry entry : entries) {
            if (entry != null) {
                Counts.addTo(sums, new Target(entry.bucket, entry.key, Bytes.EMPTY), entry.counts);
            }
        }
    }
}
