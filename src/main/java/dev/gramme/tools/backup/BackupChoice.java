package dev.gramme.tools.backup;

import dev.gramme.api.backup.ClusterSetup;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.backup.restore.Retention;
import dev.gramme.protocol.backup.restore.Succession;
import dev.gramme.tools.location.Archive;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the backup to read. Unless the user names one, it takes only a complete backup of the whole cluster, and
 * refuses to guess if that seems to have been made after a loss of data, or if two clusters share the location.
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
        Map<String, Retention.Backup> lastOfOthers = new TreeMap<>();
        for (Retention.Backup earlier : history.predecessors(manifest)) {
            if (earlier.size().hasCollapsedTo(chosen.size())) {
                throw refusal(
                        manifest,
                        earlier,
                        "has far fewer keys than an earlier one",
                        each -> each.size().hasCollapsedTo(chosen.size()));
            }
            if (earlier.isOfOtherClusterThan(chosen) && earlier.size().states() > 0) {
                lastOfOthers.put(String.valueOf(earlier.clusterId()), earlier);
            }
        }
        for (Retention.Backup other : lastOfOthers.values()) {
            requireReplaced(backup, other);
        }
        return backup;
    }

    private void requireReplaced(StoredBackup backup, Retention.Backup other) throws IOException, InterruptedException {
        Retention.Backup chosen = backup.manifest().describe(true);
        // Each manifest names the last backup of every other cluster, so these two reveal clusters that take turns.
        List<Retention.Backup> known = new ArrayList<>();
        for (String name : List.of(other.name(), names.getLast())) {
            if (history.read(name) instanceof Manifest manifest) {
                known.add(manifest.describe(true));
                known.addAll(history.predecessors(manifest));
            }
        }
        switch (Succession.of(chosen, other, known, FirstRestoreMarker.restoresIn(backup, other))) {
            case REPLACED ->
                System.err.println("gramme: using backup " + chosen.name()
                        + ", of the cluster that has replaced that of " + other.name());
            case NOT_RESTORED ->
                throw refusal(
                        backup.manifest(),
                        other,
                        "is of a new cluster, into which the earlier backups were not restored completely",
                        each -> Objects.equals(each.clusterId(), other.clusterId()));
            case CONCURRENT ->
                throw new IOException(archive
                        + " has backups of two clusters that ran at the same time, such as production and a drill."
                        + " Choose one (" + SEE_ALL + "), and give each cluster its own location:" + option(other)
                        + option(chosen));
        }
    }

    private String option(Retention.Backup backup) throws IOException {
        Manifest first = history.newest(
                names.reversed(), each -> Objects.equals(each.content().clusterId(), backup.clusterId()));
        return "\n  --backup " + backup.name() + "  is of cluster " + backup.clusterId()
                + (first == null ? "" : ", whose oldest backup is " + first.name());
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
