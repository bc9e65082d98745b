package dev.gramme.runtime.failures;

import dev.gramme.model.access.SecretText;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/**
 * Counts this node's operations for clients, and keeps the failures of the last minute in bounded memory. A success
 * takes no lock and allocates nothing. Thread-safe.
 *
 * <p>Each type has an exact total and its own groups, so a flood of wrong secrets hides no other failure. The groups
 * follow Space-Saving (Metwally et al. 2005): a new one replaces that with the fewest votes, and inherits them. A group
 * with more than one in {@value #MAX_GROUPS} of its type's failures therefore stays.
 */
public final class OperationTally {
    private static final int MAX_GROUPS = 32;
    private static final int REPORTED_GROUPS = 8;
    private static final int KEPT_SECONDS = 60;

    private record Source(String bucket, String sender) {}

    /** A count for each second of the last minute. */
    private static final class Series {
        private final int[] counts = new int[KEPT_SECONDS];
        long lastSecond;
        long votes;
        Explained latest;

        Series(Explained first, long second) {
            latest = first;
            lastSecond = second;
        }

        void add(Explained failure, long second) {
            for (long stale = Math.max(lastSecond, second - KEPT_SECONDS) + 1; stale <= second; stale++) {
                counts[Math.floorMod(stale, KEPT_SECONDS)] = 0;
            }
            lastSecond = Math.max(lastSecond, second);
            counts[Math.floorMod(lastSecond, KEPT_SECONDS)]++;
            votes++;
            latest = failure;
        }

        LongStream busySecondsSince(long first) {
            return LongStream.rangeClosed(first, lastSecond).filter(second -> at(second) > 0);
        }

        long since(long first) {
            return busySecondsSince(first).map(this::at).sum();
        }

        private long at(long second) {
            return counts[Math.floorMod(second, KEPT_SECONDS)];
        }
    }

    private record OfType(Series all, Map<Source, Series> groups) {}

    private final Map<FailureType, OfType> types = new HashMap<>();
    private final LongAdder slow = new LongAdder();
    private final Counter ended;
    private final Counter failed;
    private final Counter refused;
    private long sweptSecond;

    public OperationTally(MeterRegistry registry) {
        ended = Counter.builder("gramme.operations")
                .description("Operations of clients, including each one in a batch and those that were refused")
                .register(registry);
        failed = Counter.builder("gramme.operations.failed")
                .description("Operations that the cluster could not carry out or confirm, or whose clients gave up")
                .register(registry);
        refused = Counter.builder("gramme.operations.refused")
                .description("Operations that were invalid, not permitted or over a limit")
                .register(registry);
    }

    /** Counts operations with any result. */
    public void addEnded(int count, boolean wereSlow) {
        ended.increment(count);
        if (wereSlow) {
            slow.add(count);
        }
    }

    /** @param bucket empty if unknown, like the sender */
    public synchronized void addFailure(Explained failure, String bucket, String sender, long nowNanos) {
        (failure.type().isRefusal() ? refused : failed).increment();
        long second = sweep(nowNanos);
        OfType type = types.computeIfAbsent(
                failure.type(), first -> new OfType(new Series(failure, second), new LinkedHashMap<>()));
        type.all.add(failure, second);
        // A secret is a valid name for a bucket, and an application may have mixed up the two settings.
        Source source = new Source(SecretText.isSecret(bucket) ? "" : Explained.cut(bucket), Explained.cut(sender));
        Series group = type.groups.get(source);
        if (group == null) {
            group = new Series(failure, second);
            if (type.groups.size() == MAX_GROUPS) {
                Series least = Collections.min(type.groups.values(), Comparator.comparingLong(each -> each.votes));
                type.groups.values().remove(least);
                group.votes = least.votes;
            }
            type.groups.put(source, group);
        }
        group.add(failure, second);
    }

    /** Forgets the groups of past incidents, whose votes would keep new ones out. Returns the present second. */
    private long sweep(long nowNanos) {
        long second = TimeUnit.NANOSECONDS.toSeconds(nowNanos);
        if (second != sweptSecond) {
            sweptSecond = second;
            for (OfType type : types.values()) {
                type.groups.values().removeIf(group -> second - group.lastSecond >= KEPT_SECONDS);
            }
        }
        return second;
    }

    /** Returns the types that have occurred in the last minute. */
    public synchronized List<RecentFailures> recent(long nowNanos) {
        long second = sweep(nowNanos);
        return types.values().stream()
                .filter(type -> !type.groups.isEmpty())
                .map(type -> report(type, second))
                .toList();
    }

    private static RecentFailures report(OfType type, long second) {
        long first = second - KEPT_SECONDS + 1;
        List<RecentFailures.Group> groups = type.groups.entrySet().stream()
                .sorted(Comparator.comparingLong(group -> -group.getValue().since(first)))
                .limit(REPORTED_GROUPS)
                .map(group -> new RecentFailures.Group(
                        group.getKey().bucket,
                        Explained.printable(group.getKey().sender),
                        group.getValue().since(first),
                        second - group.getValue().lastSecond,
                        Explained.withoutSecrets(group.getValue().latest.detail()),
                        group.getValue().latest.safeHint()))
                .toList();
        Series all = type.all;
        return new RecentFailures(
                all.latest.type(),
                all.since(second - RecentFailures.WINDOW_SECONDS),
                all.since(first),
                (int) (all.lastSecond - all.busySecondsSince(first).min().orElse(all.lastSecond)),
                groups);
    }

    public long ended() {
        return (long) ended.count();
    }

    public long failed() {
        return (long) failed.count();
    }

    public long refused() {
        return (long) refused.count();
    }

    public long slow() {
        return slow.sum();
    }

    synchronized int keptGroups() {
        return types.values().stream().mapToInt(type -> type.groups.size()).sum();
    }
}
