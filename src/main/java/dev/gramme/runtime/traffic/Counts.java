package dev.gramme.runtime.traffic;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts reads and writes, and the bytes of their values, for one key, one bucket or all traffic. {@code gramme top}
 * and the bucket metrics are made of these. Not thread-safe.
 */
final class Counts {
    long reads;
    long writes;
    long readBytes;
    long writtenBytes;

    void count(boolean isWrite, long bytes) {
        if (isWrite) {
            writes++;
            writtenBytes += bytes;
        } else {
            reads++;
            readBytes += bytes;
        }
    }

    void add(Counts other) {
        reads += other.reads;
        writes += other.writes;
        readBytes += other.readBytes;
        writtenBytes += other.writtenBytes;
    }

    void subtract(Counts other) {
        reads -= other.reads;
        writes -= other.writes;
        readBytes -= other.readBytes;
        writtenBytes -= other.writtenBytes;
    }

    long operations() {
        return reads + writes;
    }

    static <K> void addTo(Map<K, Counts> sums, K name, Counts counts) {
        sums.computeIfAbsent(name, first -> new Counts()).add(counts);
    }

    /** Returns the entries with the most operations, in descending order. */
    static <K> Map<K, Counts> busiest(Map<K, Counts> all, int limit) {
        Map<K, Counts> busiest = new LinkedHashMap<>();
        all.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().operations()))
                .limit(limit)
                .forEachOrdered(entry -> busiest.put(entry.getKey(), entry.getValue()));
        return busiest;
    }
}
