package dev.gramme.runtime.traffic;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Exports reads and writes by bucket as Prometheus counters. Only the busiest buckets get a label with their own name,
 * and all others share one. Not thread-safe.
 *
 * <p>Every name that has ever appeared is a series in Prometheus. So once all labels are taken, only one changes hands
 * each minute, and only to a bucket with more than twice the traffic.
 */
final class BucketMetrics {
    static final int MAX_LABELS = 20;
    static final int REVIEW_SECONDS = 60;

    /** No bucket can have this name. */
    static final String OTHERS = "(other)";

    private final MeterRegistry registry;
    private final Series others;
    private final Map<String, Series> labelled = new HashMap<>();

    /** The busiest buckets since the last review. */
    private Map<String, Counts> recent = new HashMap<>();

    private int secondsSinceReview;

    private final class Series {
        private final Counter reads;
        private final Counter writes;
        private final Counter readBytes;
        private final Counter writtenBytes;

        Series(String label) {
            reads = operations(label, "read");
            writes = operations(label, "write");
            readBytes = bytes(label, "read");
            writtenBytes = bytes(label, "write");
        }

        void add(Counts counts) {
            reads.increment((double) counts.reads);
            writes.increment((double) counts.writes);
            readBytes.increment((double) counts.readBytes);
            writtenBytes.increment((double) counts.writtenBytes);
        }

        void remove() {
            List.of(reads, writes, readBytes, writtenBytes).forEach(registry::remove);
        }
    }

    BucketMetrics(MeterRegistry registry) {
        this.registry = registry;
        this.others = new Series(OTHERS);
    }

    private Counter operations(String label, String kind) {
        return Counter.builder("gramme.bucket.operations")
                .description("Reads and writes of this node's clients in the busiest buckets, and in all others")
                .tags("bucket", label, "kind", kind)
                .register(registry);
    }

    private Counter bytes(String label, String kind) {
        return Counter.builder("gramme.bucket.bytes")
                .description("Bytes of the values that this node's clients have read and written, by bucket")
                .tags("bucket", label, "kind", kind)
                .register(registry);
    }

    /** @param busiest by label, in descending order */
    void addSecond(Counts total, Map<String, Counts> busiest) {
        Counts rest = new Counts();
        rest.add(total);
        busiest.forEach((label, counts) -> {
            Series series =
                    labelled.size() < MAX_LABELS ? labelled.computeIfAbsent(label, Series::new) : labelled.get(label);
            if (series != null) {
                series.add(counts);
                rest.subtract(counts);
            }
            Counts.addTo(recent, label, counts);
        });
        others.add(rest);
        if (++secondsSinceReview == REVIEW_SECONDS) {
            review();
            recent = new HashMap<>();
            secondsSinceReview = 0;
        }
    }

    private void review() {
        Comparator<String> byTraffic = Comparator.comparingLong(this::recentOperations);
        recent.keySet().stream()
                .filter(label -> !labelled.containsKey(label))
                .max(byTraffic)
                .ifPresent(busiest -> {
                    String quietest = Collections.min(labelled.keySet(), byTraffic);
                    if (recentOperations(busiest) > 2 * recentOperations(quietest)) {
                        Objects.requireNonNull(labelled.remove(quietest)).remove();
                        labelled.put(busiest, new Series(busiest));
                    }
                });
    }

    private long recentOperations(String label) {
        Counts counts = recent.get(label);
        return counts == null ? 0 : counts.operations();
    }
}
