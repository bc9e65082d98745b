package dev.gramme.runtime;

import dev.gramme.api.backup.LastBackup;
import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.storage.directory.SmallFile;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Remembers when the last complete backup ended, so that the metrics and {@code gramme doctor} can warn when the next
 * one is overdue. Backups are run from outside the node, which only hears that one has completed. The time is kept in
 * the file {@code last-backup} of the data directory. Thread-safe.
 */
final class BackupAge {
    private static final System.Logger LOG = System.getLogger(BackupAge.class.getName());

    private record Report(long endedSeconds, long overdueAfterSeconds) {}

    private final SmallFile file;
    private final Vertx vertx;
    private volatile @Nullable Report report;

    BackupAge(SmallFile file, Vertx vertx) {
        this.file = file;
        this.vertx = vertx;
        try {
            String[] fields =
                    Files.readString(file.path()).lines().findFirst().orElse("").split(" ", -1);
            report = fields.length == 2 ? new Report(Long.parseLong(fields[0]), Long.parseLong(fields[1])) : null;
        } catch (IOException | NumberFormatException missingOrDamaged) {
            // The next backup reports again.
        }
    }

    Uni<LastBackup> completed(long overdueAfterSeconds) {
        Report now = new Report(Instant.now().getEpochSecond(), overdueAfterSeconds);
        report = now;
        return Uni.createFrom()
                .completionStage(() -> vertx.executeBlocking(Executors.callable(() -> save(now)))
                        .toCompletionStage())
                .replaceWith(new LastBackup(0, overdueAfterSeconds));
    }

    private void save(Report saved) {
        try {
            file.write(Bytes.utf8(saved.endedSeconds + " " + saved.overdueAfterSeconds + "\n")
                    .array());
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "can''t save the time of the last backup: {0}", e.toString());
        }
    }

    /** Null if no backup has been reported to this node. */
    @Nullable
    LastBackup last() {
        Report known = report;
        return known == null
                ? null
                : new LastBackup(
                        Math.max(0, Instant.now().getEpochSecond() - known.endedSeconds), known.overdueAfterSeconds);
    }

    void register(NodeMetrics metrics) {
        metrics.gauge(
                "gramme.backup.age.seconds",
                "Seconds since the last complete backup; -1 if this node knows of none",
                () -> last() instanceof LastBackup last ? last.ageSeconds() : -1);
        metrics.gauge(
                "gramme.backup.overdue.after.seconds",
                "The age at which the next backup is overdue; 0 if this node knows of none",
                () -> last() instanceof LastBackup last ? last.overdueAfterSeconds() : 0);
    }
}
