package dev.gramme.tools.backup;

import dev.gramme.model.text.Units;
import dev.gramme.protocol.backup.restore.Retention;
import dev.gramme.tools.Workers;
import dev.gramme.tools.backup.chain.DamageMarkers;
import dev.gramme.tools.backup.chain.DataFiles;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.Location;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Implements {@code gramme backup --keep}: after a complete backup, removes the old ones that {@link Retention}
 * selects, and then the data files that no remaining manifest lists.
 *
 * <p>A backup consists of a manifest and the data files that it lists, and backups share the files of unchanged
 * partitions. Manifests are deleted first, so a crash never leaves a backup without its files. A damaged manifest
 * stays, and so do the files that are older than it. A backup is spared while it has a {@link ReaderMarker}, a file
 * which shows that a restore or an export is reading it.
 */
public final class Pruning {
    /**
     * Pruning reads every manifest, and there may be thousands. So it is skipped until at least one in this many is
     * older than the cutoff.
     */
    private static final int MANIFESTS_PER_EXPIRED = 100;

    private final Archive archive;
    private final Location location;
    private final Location.Lock lock;

    public Pruning(Archive archive, Location.Lock lock) {
        this.archive = archive;
        this.location = archive.location();
        this.lock = lock;
    }

    /** Returns the names of the removed backups. */
    public List<String> run(Manifest made, Retention retention) throws IOException, InterruptedException {
        // Listed while the lock is certainly held, so that no file of a later writer is among them.
        BackupHistory history = new BackupHistory(archive);
        if (!retention.acceptsLoss() && !isWorthwhile(history, made.ended().minus(retention.age()))) {
            return List.of();
        }
        List<Location.Entry> listed = location.list(DataFiles.FOLDER);
        DamageMarkers markers = new DamageMarkers(location);
        DataFiles files =
                new DataFiles(listed.stream().map(Location.Entry::name).toList(), markers.files());
        lock.confirm();
        List<String> expired = expired(history, files, made, retention);
        lock.confirm();
        Workers.forEach(expired, "backups removed", name -> location.delete(Manifest.file(name)));
        location.sync(Manifest.FOLDER);

        BackupHistory kept = new BackupHistory(archive);
        // A reader may have begun just before its manifest was deleted. Then the files are left to a later run.
        if (kept.names().containsAll(beingRead(made.name()))) {
            keepFilesOf(kept, listed, files);
            lock.confirm();
            Workers.forEach(files.unneeded(), "files removed", name -> location.delete(DataFiles.FOLDER + name));
            markers.files().stream()
                    .filter(name -> !files.isKept(name))
                    .toList()
                    .forEach(markers::remove);
        }
        return expired;
    }

    private static boolean isWorthwhile(BackupHistory history, Instant cutoff) {
        long old = history.names().stream()
                .filter(name -> Manifest.timeOf(name).isBefore(cutoff)
                        || history.written(name).isBefore(cutoff))
                .count();
        return old >= history.names().size() / MANIFESTS_PER_EXPIRED;
    }

    private List<String> expired(BackupHistory history, DataFiles files, Manifest made, Retention retention)
            throws IOException, InterruptedException {
        // A manifest that somebody has renamed may sort last. It stays.
        List<Retention.Backup> all =
                new ArrayList<>(history.readAll(manifest -> manifest.describe(manifest.isSound(files))));
        all.removeIf(each -> each.name().compareTo(made.name()) >= 0);
        all.add(made.describe(made.isSound(files)));
        Retention.Decision decision = retention.judge(all, beingRead(made.name()));
        for (Retention.Spared why : Retention.Spared.values()) {
            warnOfSpared(
                    why,
                    all.stream()
                            .filter(each -> decision.spared().get(each.name()) == why)
                            .toList());
        }
        List<String> expired = new ArrayList<>(decision.expired());
        if (retention.acceptsLoss()) {
            expired.addAll(history.damaged());
        }
        return expired;
    }

    private static void warnOfSpared(Retention.Spared why, List<Retention.Backup> spared) {
        spared.reversed().stream()
                .max(Comparator.comparingLong(each -> each.size().states()))
                .ifPresent(largest -> System.err.println("gramme: warning: keeping "
                        + Units.count(spared.size(), "old backup") + " " + describe(why) + ". The largest is "
                        + largest.name() + ". To remove them now, back up once with --prune-lost"));
    }

    /** Completes "these backups are", and says for how long they stay. */
    public static String describe(Retention.Spared why) {
        return switch (why) {
            case COLLAPSE ->
                "from before or just after a loss of most keys, which --keep spares for "
                        + Retention.GRACE_AFTER_COLLAPSE.toDays() + " more days";
            case OTHER_CLUSTER -> "of another cluster, which --keep spares for ever";
        };
    }

    private static void keepFilesOf(BackupHistory kept, List<Location.Entry> listed, DataFiles files)
            throws IOException, InterruptedException {
        Workers.forEach(kept.names(), "manifests read", name -> {
            if (kept.read(name) instanceof Manifest manifest) {
                manifest.fileNames().forEach(files::keepBeyondGaps);
            } else {
                System.err.println("gramme: warning: keeping the files that " + name
                        + " may need. To remove them, back up once with --prune-lost");
                listed.stream()
                        .filter(file -> !file.modified().isAfter(kept.written(name)))
                        .forEach(file -> files.keep(file.name()));
            }
        });
    }

    /**
     * Returns the backups that have a {@link ReaderMarker}, and deletes expired markers. The modification time of the
     * newest manifest serves as the present, so that only the clock of the storage counts.
     */
    private Set<String> beingRead(String newest) throws IOException {
        Instant now = location.find(Manifest.file(newest)) instanceof Location.Entry written
                ? written.modified()
                : Instant.MIN;
        Set<String> backups = new HashSet<>();
        for (Location.Entry file : location.list("")) {
            String backup = ReaderMarker.backupOf(file.name());
            if (backup != null && file.modified().plus(ReaderMarker.LIFETIME).isBefore(now)) {
                location.delete(file.name());
            } else if (backup != null) {
                backups.add(backup);
            }
        }
        return backups;
    }
}
