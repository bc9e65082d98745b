package dev.gramme.it.torture;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;

/** Counts how clients were served during each kind of fault. Thread-safe. */
final class Service {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int KEPT_FAILURES = 30;

    /** All times at which one kind of fault happened. The arrays hold the default quorum, then the strict one. */
    private static final class Row {
        private int times;
        private long requests;
        private long failedAttempts;
        private final long[] givenUp = new long[2];
        private final long[] longestGapNanos = new long[2];
        private long slowestNanos;
    }

    private final Map<String, Row> rows = new LinkedHashMap<>();
    private final Map<String, Long> failures = new TreeMap<>();
    private final ArrayDeque<String> latestFailures = new ArrayDeque<>();
    private final long[] lastServedNanos = new long[2];
    private final long[] served = new long[2];
    private Row current = new Row();

    /** Counts all requests that end from now on for this fault. */
    synchronized void begin(String fault) {
        current = rows.computeIfAbsent(fault, ignored -> new Row());
        current.times++;
    }

    synchronized void recordFailure(String path, Answer answer) {
        String kind = answer.failure();
        latestFailures.addLast(String.format(
                Locale.ROOT,
                "%.1f s: %s at %s: %s %.300s",
                answer.endedNanos() / 1e9,
                path,
                answer.asked(),
                answer.status(),
                answer.body()));
        if (latestFailures.size() > KEPT_FAILURES) {
            latestFailures.removeFirst();
        }
        current.failedAttempts++;
        failures.merge(kind, 1L, Long::sum);
    }

    /** Records a request after its last attempt. */
    synchronized void recordRequest(boolean strict, boolean isServed, long beganNanos, long endedNanos) {
        int quorum = strict ? 1 : 0;
        current.requests++;
        if (!isServed) {
            current.givenUp[quorum]++;
            return;
        }
        if (served[quorum]++ > 0) {
            current.longestGapNanos[quorum] =
                    Math.max(current.longestGapNanos[quorum], endedNanos - lastServedNanos[quorum]);
        }
        lastServedNanos[quorum] = endedNanos;
        current.slowestNanos = Math.max(current.slowestNanos, endedNanos - beganNanos);
    }

    /** Waits until so many more requests of each quorum were served. */
    void awaitServed(int more) {
        long[] before = served();
        Awaitility.await("clients are served again")
                .atMost(TIMEOUT)
                .until(() -> served()[0] >= before[0] + more && served()[1] >= before[1] + more);
    }

    synchronized List<String> latestFailures() {
        return List.copyOf(latestFailures);
    }

    synchronized long failedAttempts() {
        return failures.values().stream().mapToLong(Long::longValue).sum();
    }

    private synchronized long[] served() {
        return served.clone();
    }

    /** Returns tables in Markdown. */
    synchronized String report() {
        StringBuilder text = new StringBuilder("""
                | fault | times | requests | failed attempts | given up | given up, strict \
                | without service | without service, strict | slowest request |
                |---|---|---|---|---|---|---|---|---|
                """);
        rows.forEach((fault, row) -> text.append(String.format(
                Locale.ROOT,
                "| %s | %d | %,d | %,d | %,d | %,d | %.1f s | %.1f s | %.1f s |%n",
                fault,
                row.times,
                row.requests,
                row.failedAttempts,
                row.givenUp[0],
                row.givenUp[1],
                row.longestGapNanos[0] / 1e9,
                row.longestGapNanos[1] / 1e9,
                row.slowestNanos / 1e9)));
        text.append("\n| failed attempts | number |\n|---|---|\n");
        failures.forEach((kind, count) -> text.append(String.format(Locale.ROOT, "| %s | %,d |%n", kind, count)));
        return text.toString();
    }
}
