package dev.gramme.tools.backup;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.Directory;
import dev.gramme.tools.location.Location;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

final class Archives {
    static final RestoreScope ALL = new RestoreScope(null, null, List.of(), null, 0);

    private Archives() {}

    static Archive in(Path directory) {
        return new Archive(new Directory(directory), null);
    }

    static StoredBackup open(Archive archive, String name) throws IOException {
        return new StoredBackup(archive, Manifest.read(archive, name));
    }

    static StoredBackup last(Archive archive) throws IOException {
        return open(archive, Manifest.names(archive).getLast());
    }

    static boolean isSound(StoredBackup backup) throws IOException, InterruptedException {
        backup.verify(ALL, true);
        return backup.losses().isEmpty();
    }

    /** Returns the states in the pages that a restore would send. */
    static Map<Key, VersionSet> states(StoredBackup backup) throws IOException {
        Map<Key, VersionSet> states = new TreeMap<>();
        for (BackupManifest.File file : backup.manifest().files()) {
            backup.read(
                    file,
                    (page, bytes) -> BackupPage.decode(bytes).keyStates().forEach(each -> {
                        if (states.put(each.key(), each.state()) != null) {
                            throw new AssertionError(each.key() + " is there twice");
                        }
                    }));
        }
        return states;
    }

    static BackupJob.Outcome backUp(FakeBackupNode node, Archive archive) throws IOException, InterruptedException {
        return backUp(node, archive, /* keep= */ null);
    }

    static BackupJob.Outcome backUp(FakeBackupNode node, Archive archive, @Nullable Duration keep)
            throws IOException, InterruptedException {
        try (Location.Lock lock = archive.location().tryLock()) {
            return new BackupJob(node.client(), archive, false, 4, Clock.systemUTC())
                    .job(lock, BackupJob.Snapshot.IF_STRONG_BUCKETS, false, keep);
        }
    }
}
