package dev.gramme.cli.backup;

import dev.gramme.cli.Workers;
import dev.gramme.cli.location.Archive;
import dev.gramme.cli.location.Location;
import dev.gramme.protocol.restore.Retention;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Removes the backups that {@link Retention} gives up, and then the files that no other backup needs. The manifests go
 * first, so every backup that is still listed is whole wherever this is killed. A manifest that can't be read stops it.
 */
final class Pruning {
    /** Reading thousands of manifests is worthwhile only when one in so many has expired. */
    private static final int MANIFESTS_PER_EXPIRED = 100;

    private final Archive archive;
    private final Location location;
    private final Location.Lock lock;

    Pruning(Archive archive, Location.Lock lock) {
        this.archive = archive;
        this.location = archive.location();
        this.lock = lock;
    }

    /** Returns the names of the removed backups. */
    List<String> run(Instant cutoff) throws IOException, InterruptedException {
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
                manifest.records() == 0);
    }

    /** Also deletes the marks that had expired when the newest manifest was written, by the clock of the storage. */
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
