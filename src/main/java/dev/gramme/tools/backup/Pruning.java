package dev.gramme.tools.backup;

import dev.gramme.protocol.backup.restore.Retention;
import dev.gramme.tools.Workers;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.Location;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Implements {@code gramme backup --keep}: after a complete backup, removes the old ones that {@link Retention}
 * selects, and then the data files that no remaining manifest lists.
 *
 * <p>A backup consists of a manifest and the data files that it lists, and backups share the files of unchanged
 * partitions. Manifests are deleted first, so a crash never leaves a backup without its files. A manifest that can't be
 * read stops the pruning, because it may need any file. A backup is spared while it has a {@link ReaderMark}, a file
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
    public List<String> run(Instant cutoff) throws IOException, InterruptedException {
        // Listed while the lock is certainly held, so that no file of a later writer is among them.
        List<String> names = Manifest.names(archive);
        if (names.stream()
                        .filter(name -> Manifest.timeOf(name).isBefore(cutoff))
                        .count()
                < names.size() / MANIFESTS_PER_EXPIRED) {
            return List.of();
        }
        Set<String> unneeded = location.list(Manifest.DATA).stream()
                .map(Location.Entry::name)
                .filter(BackupFile::isName)
                .collect(Collectors.toCollection(ConcurrentHashMap::newKeySet));
        lock.confirm();

        List<Retention.Backup> all = Manifest.readAll(archive, names, Pruning::describe);
        List<String> expired = Retention.expired(all, cutoff, beingRead(names.getLast()));
        Workers.forEach(expired, "backups removed", name -> location.delete(Manifest.file(name)));
        location.sync(Manifest.FOLDER);

        List<String> kept = Manifest.names(archive);
        // A reader may have begun just before its manifest was deleted. Then the files are left to a later run.
        if (kept.containsAll(beingRead(kept.getLast()))) {
            Workers.forEach(
                    kept,
                    "manifests read",
                    name -> Manifest.read(archive, name).fileNames().forEach(unneeded::remove));
            lock.confirm();
            Workers.forEach(unneeded, "files removed", name -> location.delete(Manifest.DATA + name));
        }
        return expired;
    }

    private static Retention.Backup describe(Manifest manifest) {
        return new Retention.Backup(
                manifest.name(),
                manifest.ended(),
                manifest.content().scope(),
                manifest.isComplete(),
                manifest.isOfAllMembers(),
                manifest.content().consistent(),
                manifest.keyCount() == 0);
    }

    /**
     * Returns the backups that have a {@link ReaderMark}, and deletes expired marks. The modification time of the
     * newest manifest serves as the present, so that only the clock of the storage counts.
     */
    private Set<String> beingRead(String newest) throws IOException {
        Instant now = location.find(Manifest.file(newest)) instanceof Location.Entry written
                ? written.modified()
                : Instant.MIN;
        Set<String> backups = new HashSet<>();
        for (Location.Entry file : location.list("")) {
            String backup = ReaderMark.backupOf(file.name());
            if (backup != null && file.modified().plus(ReaderMark.LIFETIME).isBefore(now)) {
                location.delete(file.name());
            } else if (backup != null) {
                backups.add(backup);
            }
        }
        return backups;
    }
}
