package dev.gramme.tools.backup;

import dev.gramme.api.backup.ClusterSetup;
import dev.gramme.model.ring.Key;
import dev.gramme.model.text.Units;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.backup.restore.Retention;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.DamageException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the backup to read. Unless the user names one, it takes only a complete backup of the whole cluster, and
 * refuses to guess if that seems to have been made after a loss of data.
 */
public final class BackupChoice {
    /** The storage's clock may be ahead by this much. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

    private static final String SEE_ALL = "'gramme backup --list' shows all";

    private final Archive archive;
    private final BackupHistory history;
    private final List<String> names;

    public BackupChoice(Archive archive) throws IOException {
        this.archive = archive;
        this.history = new BackupHistory(archive);
        this.names = history.names();
        if (names.isEmpty()) {
            throw new IOException("there is no backup in " + archive + ". Create one with 'gramme backup --to'");
        }
    }

    /** @param name null for the newest complete backup */
    public StoredBackup named(@Nullable String name) throws IOException, InterruptedException {
        if (name == null) {
            return newest();
        }
        if (!names.contains(name)) {
            throw new IOException("there is no backup '" + name + "' in " + archive + ". The newest is "
                    + names.getLast() + "; " + SEE_ALL);
        }
        return new StoredBackup(archive, Manifest.read(archive, name));
    }

    private StoredBackup newest() throws IOException, InterruptedException {
        Manifest chosen = history.newest(names, Manifest::isWhole);
        if (chosen == null) {
            chosen = history.newest(names, BackupChoice::hasAllPartitions);
        }
        if (chosen == null) {
            throw new IOException(
                    archive + " has no complete backup of the whole cluster. Choose one with --backup; " + SEE_ALL);
        }
        if (!chosen.name().equals(names.getLast())) {
            System.err.println("gramme: warning: using backup " + chosen.name()
                    + ", because the later ones are incomplete, damaged or of one node."
                    + " They may have newer writes, so consider restoring " + names.getLast() + " afterwards");
        }
        return unlessAfterLoss(chosen);
    }

    /** Whether a backup of one node can stand in for one of the cluster. */
    private static boolean hasAllPartitions(Manifest manifest) {
        return manifest.isComplete()
                && (manifest.files().size() == manifest.partitions()
                        || (manifest.content().setup() instanceof ClusterSetup setup
                                && setup.members().size() <= manifest.content().replicas()));
    }

    /** Opens the last complete backup of the whole cluster that had ended at this time. */
    public StoredBackup endedBy(Instant time) throws IOException, InterruptedException {
        List<String> candidates =
                names.stream().filter(name -> !isClearlyAfter(name, time)).toList();
        Manifest chosen = history.newest(
                candidates, manifest -> manifest.isWhole() && !manifest.ended().isAfter(time));
        if (chosen == null) {
            throw new IOException(
                    "no complete backup of the cluster in " + archive + " had ended at " + time + ". " + SEE_ALL);
        }
        return unlessAfterLoss(chosen);
    }

    /** After one backup with a clock that was ahead, the names run ahead too. So the storage must confirm a name. */
    private boolean isClearlyAfter(String name, Instant time) {
        Instant named = Manifest.timeOf(name);
        return named.isAfter(time.plus(MAX_CLOCK_SKEW))
                && Duration.between(named, history.written(name)).abs().compareTo(MAX_CLOCK_SKEW) < 0;
    }

    private StoredBackup unlessAfterLoss(Manifest manifest) throws IOException, InterruptedException {
        StoredBackup backup = new StoredBackup(archive, manifest);
        Retention.Backup chosen = manifest.describe(true);
        for (Retention.Backup earlier : history.predecessors(manifest)) {
            if (earlier.size().hasCollapsedTo(chosen.size())) {
                throw refusal(
                        manifest,
                        earlier,
                        "has far fewer keys than an earlier one",
                        each -> each.size().hasCollapsedTo(chosen.size()));
            }
            if (earlier.isOfOtherClusterThan(chosen) && earlier.size().states() > 0) {
                if (!hasRestored(backup, earlier)) {
                    throw refusal(
                            manifest,
                            earlier,
                            "is of a new cluster, into which the earlier backups were not restored completely",
                            each -> Objects.equals(each.clusterId(), earlier.clusterId()));
                }
                System.err.println("gramme: using backup " + chosen.name()
                        + ", of the cluster that has replaced that of " + earlier.name());
            }
        }
        return backup;
    }

    /** A schedule may run during a restore, so the restore must have ended before the backup began. */
    private static boolean hasRestored(StoredBackup backup, Retention.Backup earlier) throws IOException {
        Map<Key, List<Version>> marks = new HashMap<>();
        try {
            backup.readValues(FirstRestoreMark.BUCKET, marks::put, share -> {});
        } catch (DamageException reportedByTheRestore) {
            // Without the mark, the user chooses.
        }
        String source = FirstRestoreMark.nameOf(backup.manifest().cluster(), earlier.clusterId());
        Key completion = Key.of(FirstRestoreMark.BUCKET, FirstRestoreMark.nameOfCompletion(source));
        long beganMillis = Instant.parse(backup.manifest().content().began()).toEpochMilli();
        return marks.getOrDefault(completion, List.of()).stream()
                .anyMatch(mark -> HybridLogicalClock.millis(mark.time()) <= beganMillis);
    }

    private IOException refusal(
            Manifest chosen, Retention.Backup witness, String finding, Predicate<Retention.Backup> isBeforeLoss)
            throws IOException {
        Manifest last = history.newest(
                history.namesBefore(chosen), each -> each.isWhole() && isBeforeLoss.test(each.describe(true)));
        Retention.Backup before = last == null ? witness : last.describe(true);
        Retention.Size after = chosen.describe(true).size();
        return new IOException("backup " + chosen.name() + " " + finding
                + ", so it may be from after a loss of data. Choose one (" + SEE_ALL + "):"
                + "\n  --backup " + before.name() + "  has "
                + Units.count(before.size().comparedWith(after), "key")
                + "\n  --backup " + chosen.name() + "  has " + Units.count(after.comparedWith(before.size()), "key"));
    }
}
