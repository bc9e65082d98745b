package dev.gramme.http;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Recognises the further requests of an operation that already has its line in the audit log: the pages of a restore,
 * and the steps of a backup's snapshot. Thread-safe.
 */
final class RepeatedSteps {
    /** After a longer pause, a request begins a new operation. */
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int MAX_OPERATIONS = 16;

    /** By client and path, the time of the last request. The oldest comes first. */
    private final LinkedHashMap<List<String>, Long> lastNanos = new LinkedHashMap<>();

    /** A request that has failed is never a repetition. */
    synchronized boolean isRepeated(String client, String path, int status, long nowNanos) {
        if (status != 200 || !(path.equals("/v1/restore") || path.startsWith("/v1/backups/snapshots/"))) {
            return false;
        }
        Long before = lastNanos.putLast(List.of(client, path), nowNanos);
        if (lastNanos.size() > MAX_OPERATIONS) {
            lastNanos.pollFirstEntry();
        }
        return before != null && nowNanos - before < PAUSE_NANOS;
    }
}
