package dev.gramme.cli.backup;

import dev.gramme.api.backup.BackupList;
import dev.gramme.api.backup.BackupResult;
import dev.gramme.cli.ArchiveFlags;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.backup.restore.Retention;
import dev.gramme.tools.ErrorText;
import dev.gramme.tools.backup.BackupHistory;
import dev.gramme.tools.backup.BackupJob;
import dev.gramme.tools.backup.Manifest;
import dev.gramme.tools.backup.Pruning;
import dev.gramme.tools.location.Address;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.Location;
import dev.gramme.tools.rest.RestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code gramme backup}: locks the archive, makes a backup with {@link BackupJob}, and removes old ones with
 * {@link Pruning}. With {@code --every} it repeats that until it is stopped.
 */
@Command(
        name = "backup",
        sortOptions = false,
        description = {
            "Back up a running cluster to a directory or to S3.",
            "After the first backup in a location, only the changed keys are stored. Strong buckets and tables come"
                    + " from a snapshot, which has each transaction whole or not at all. An encrypted backup includes the"
                    + " access keys. To continue an interrupted backup, run the same command again."
        },
        exitCodeList = {
            "0:the backup is complete",
            "4:the backup is incomplete, or with --consistent, it has no snapshot"
        })
public final class BackupCommand extends ClientCommand {
    private static final int MAX_CONCURRENCY = 64;
    /** Suits daily backups. */
    private static final Duration DEFAULT_OVERDUE = Duration.ofHours(26);

    private static final int INTERVALS_UNTIL_OVERDUE = 3;

    @Option(
            names = "--to",
            paramLabel = "DIR",
            required = true,
            description = "Directory or s3://BUCKET/PATH for the backups of one cluster.")
    private Address to = new Address("");

    @Option(names = "--list", description = "List the backups there, without contacting the cluster.")
    private boolean list;

    @Option(
            names = "--consistent",
            description =
                    "Exit with status 4 if the backup had to be made without a snapshot, as during a ring change.")
    private boolean consistent;

    @Option(
            names = "--no-snapshot",
            description = "Take no snapshot. Transactions never wait, but the backup may hold a part of one.")
    private boolean noSnapshot;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            description = "Keep running, and begin a backup at this interval, such as 5m.")
    private @Nullable Duration every;

    @Option(
            names = "--keep",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            description = "After a complete backup, remove those that are older than this, such as 7d. Deleted"
                    + " and replaced values then leave the location within about twice this time, or a week later if"
                    + " most keys have vanished.")
    private @Nullable Duration keep;

    @Option(
            names = "--keep-last",
            paramLabel = "NUMBER",
            defaultValue = "3",
            description =
                    "Number of good backups that --keep leaves, however old they are (default: ${DEFAULT-VALUE}).")
    private int keepLast;

    @Option(
            names = "--prune-lost",
            description =
                    "Let --keep also remove the old backups of an earlier cluster, those from before a loss of most keys, and damaged manifests.")
    private boolean pruneLost;

    @Option(names = "--full", description = "Copy everything, and reuse no file of an earlier backup.")
    private boolean full;

    @Option(
            names = "--overdue-after",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            description =
                    "Age of this backup at which the alert and 'gramme doctor' report that the next one is missing"
                            + " (default: three times --every, or 26h).")
    private @Nullable Duration overdueAfter;

    @Mixin
    private ArchiveFlags archiveFlags = new ArchiveFlags();

    @Option(names = "--node", description = "Back up only the partitions of the node at --url, not the whole cluster.")
    private boolean nodeAlone;

    @Option(
            names = "--concurrency",
            paramLabel = "NUMBER",
            defaultValue = "4",
            description = "Number of partitions to copy at once (default: ${DEFAULT-VALUE}).")
    private int concurrency;

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(
                concurrency >= 1 && concurrency <= MAX_CONCURRENCY,
                "--concurrency must be from 1 to " + MAX_CONCURRENCY);
        require(!consistent || !nodeAlone, "--consistent needs the whole cluster, so it can't be combined with --node");
        require(!consistent || !noSnapshot, "give --consistent or --no-snapshot, not both");
        require(
                !list || (every == null && keep == null),
                "--list changes nothing, so it takes neither --every nor --keep");
        require(keepLast >= 1, "--keep-last must be at least 1");
        require(
                !pruneLost || (keep != null && every == null),
                "--prune-lost requires --keep, and is for a single run without --every");
        Archive archive = archiveFlags.open(to);
        if (list) {
            return list(archive);
        }
        return every == null ? backUp(archive) : repeat(archive, every);
    }

    private int repeat(Archive archive, Duration interval) throws InterruptedException {
        while (true) {
            long nextNanos = System.nanoTime() + interval.toNanos();
            try {
                backUp(archive);
            } catch (IOException | UncheckedIOException | RestClient.RequestFailedException e) {
                System.err.println(
                        "gramme: the backup has failed, and the next one begins as planned: " + ErrorText.describe(e));
            }
            System.out.flush();
            TimeUnit.NANOSECONDS.sleep(nextNanos - System.nanoTime());
        }
    }

    private int backUp(Archive archive) throws IOException, InterruptedException {
        BackupJob job = new BackupJob(restClient, archive, nodeAlone, concurrency, InstantSource.system());
        try (Location.Lock lock = tryLock(archive, job)) {
            if (lock == null) {
                throw new IOException("another backup is writing to " + to + ". Wait until it has finished");
            }
            BackupJob.Outcome outcome = runAndReport(job, lock);
            Manifest manifest = outcome.manifest();
            print(outcome, manifest.isComplete() && keep != null ? prune(archive, lock, manifest, keep) : List.of());
            return manifest.isComplete() && (manifest.content().consistent() || !consistent)
                    ? ExitStatus.OK
                    : ExitStatus.FAILED;
        }
    }

    /** This is the first write, so it is where expired credentials or a missing mount show. */
    private Location.@Nullable Lock tryLock(Archive archive, BackupJob job) throws IOException {
        try {
            return archive.location().tryLock();
        } catch (IOException | UncheckedIOException e) {
            report(job, /* isComplete= */ false, Duration.ZERO);
            throw e;
        }
    }

    private void report(BackupJob job, boolean isComplete, Duration took) {
        if (!nodeAlone) {
            job.report(isComplete, overdueAfter(took));
        }
    }

    private BackupJob.Outcome runAndReport(BackupJob job, Location.Lock lock) throws IOException, InterruptedException {
        Duration took = Duration.ZERO;
        boolean isComplete = false;
        try {
            BackupJob.Outcome outcome = job.job(lock, snapshot(), full, keep);
            Manifest manifest = outcome.manifest();
            took = Duration.between(Instant.parse(manifest.content().began()), manifest.ended());
            isComplete = manifest.isComplete();
            return outcome;
        } finally {
            report(job, isComplete, took);
        }
    }

    private BackupJob.Snapshot snapshot() {
        if (consistent) {
            return BackupJob.Snapshot.ALWAYS;
        }
        return noSnapshot || nodeAlone ? BackupJob.Snapshot.NEVER : BackupJob.Snapshot.IF_STRONG_BUCKETS;
    }

    private Duration overdueAfter(Duration took) {
        if (overdueAfter != null || every == null) {
            return Objects.requireNonNullElse(overdueAfter, DEFAULT_OVERDUE);
        }
        return (took.compareTo(every) > 0 ? took : every).multipliedBy(INTERVALS_UNTIL_OVERDUE);
    }

    private List<String> prune(Archive archive, Location.Lock lock, Manifest made, Duration keep)
            throws IOException, InterruptedException {
        try {
            return new Pruning(archive, lock).run(made, new Retention(keep, keepLast, pruneLost));
        } catch (IOException e) {
            throw new IOException(
                    "backup " + made.name() + " is complete, but old backups can't be removed: "
                            + ErrorText.describe(e),
                    e);
        }
    }

    private void print(BackupJob.Outcome outcome, List<String> removed) {
        Manifest manifest = outcome.manifest();
        boolean mayBeTorn = Boolean.TRUE.equals(manifest.content().duringTransactions());
        output.print(
                new BackupResult(
                        manifest.name(),
                        manifest.keyCount(),
                        manifest.bytes(),
                        outcome.newFiles(),
                        outcome.newBytes(),
                        outcome.incomplete(),
                        mayBeTorn,
                        manifest.content().consistent(),
                        removed),
                "backup " + manifest.name() + ": " + Units.count(manifest.keyCount(), "record") + ", "
                        + Units.bytes(manifest.bytes()) + "; new: "
                        + Units.count(outcome.newFiles(), "file") + ", " + Units.bytes(outcome.newBytes())
                        + (manifest.content().consistent() ? "; consistent" : "")
                        + (mayBeTorn ? "; may not be consistent" : "")
                        + (manifest.isComplete() ? "" : "; incomplete")
                        + (removed.isEmpty() ? "" : "; removed " + Units.count(removed.size(), "old backup")) + "\n");
    }

    private int list(Archive archive) throws IOException, InterruptedException {
        BackupList all = new BackupHistory(archive).list();
        output.print(
                all,
                all.backups().isEmpty() && all.unreadable().isEmpty()
                        ? "there is no backup in " + to + "\n"
                        : BackupListText.of(all));
        return ExitStatus.OK;
    }
}
