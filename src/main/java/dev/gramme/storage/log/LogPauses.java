package dev.gramme.storage.log;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;

/**
 * Adds up the time for which writes have waited for a paused commit log, by reason. A reason that takes a second within
 * a minute is reported, once in that minute. The log's thread writes, and any thread may read {@link #nanos}.
 */
final class LogPauses {
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long REPORTED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final AtomicLongArray totalNanos = new AtomicLongArray(LogPause.values().length);
    private final long[] windowNanos = new long[totalNanos.length()];
    private final Consumer<String> report;
    private long windowStartNanos;

    LogPauses(long nowNanos, Consumer<String> report) {
        this.windowStartNanos = nowNanos;
        this.report = report;
    }

    void add(LogPause reason, long startNanos, long endNanos) {
        if (startNanos - windowStartNanos >= WINDOW_NANOS) {
            windowStartNanos = startNanos;
            Arrays.fill(windowNanos, 0);
        }
        totalNanos.addAndGet(reason.ordinal(), endNanos - startNanos);
        long before = windowNanos[reason.ordinal()];
        windowNanos[reason.ordinal()] += endNanos - startNanos;
        // Only the pause that crosses the threshold reports, so each reason is logged once per window.
        if (before < REPORTED_NANOS && windowNanos[reason.ordinal()] >= REPORTED_NANOS) {
            report.accept(
                    "Writes have been held back for over a second in the last minute, because " + reason.explanation()
                            + ". If this continues, add a node or use faster disks; see gramme_log_paused_seconds_total");
        }
    }

    long nanos(LogPause reason) {
        return totalNanos.get(reason.ordinal());
    }
}
