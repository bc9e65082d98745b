package dev.gramme.tools.backup;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.ring.Key;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.RestorePlan;
import dev.gramme.tools.rest.BucketProbe;
import dev.gramme.tools.rest.RestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds out which files an interrupted restore has sent already, and whether they went to this very cluster. */
final class Resumption {
    /** {@link #hasEarlierKeys} gives up after this many keys that the cluster does not know. */
    private static final int MAX_UNKNOWN = 3;

    private final RestClient restClient;
    private final StoredBackup backup;
    private final Manifest manifest;
    private final RestorePlan plan;

    Resumption(RestClient restClient, StoredBackup backup, RestorePlan plan) {
        this.restClient = restClient;
        this.backup = backup;
        this.manifest = backup.manifest();
        this.plan = plan;
    }

    RestoreProgress loadProgress(RestoreTarget target, RestoreScope scope) throws IOException {
        // The plan's detours are the buckets that it renames or skips. If they differ, all files must be sent again.
        String destination = target.identity() + scope.part() + (plan.detours().isEmpty() ? "" : plan.detours());
        // A member that has died since may have the only copy of what was sent.
        destination += String.join(",", target.members().atStart().dead());
        RestoreProgress progress =
                new RestoreProgress(backup.workDirectory(), manifest, destination, target.ringVersion());
        if (progress.files() > 0 && !hasEarlierKeys(progress)) {
            // The progress belongs to a different cluster with the same name.
            progress.forget();
        }
        if (progress.files() > 0) {
            System.err.println("continuing after " + Units.count(progress.files(), "file"));
        }
        return progress;
    }

    /**
     * Whether the cluster has what the interrupted restore sent, judging by one key from each of a few files. Only keys
     * with live values are probed, because tombstones and expired values may have been purged since.
     */
    private boolean hasEarlierKeys(RestoreProgress progress) throws IOException {
        long nowMillis = System.currentTimeMillis();
        int unknown = 0;
        for (BackupManifest.File file : manifest.files()) {
            if (progress.isDone(file.file())
                    && unknown < MAX_UNKNOWN
                    && firstKeyWithValue(file, nowMillis) instanceof Key key) {
                if (BucketProbe.knowsKey(restClient, key.bucket(), key.fullName(), /* otherwise= */ false)) {
                    return true;
                }
                unknown++;
            }
        }
        // No probed key was found. If there was none to probe, the saved progress is trusted.
        return unknown == 0;
    }

    /**
     * Returns the first client key with a live value that the plan restores from this file, under its restored name.
     */
    private @Nullable Key firstKeyWithValue(BackupManifest.File file, long nowMillis) throws IOException {
        List<Key> found = new ArrayList<>();
        backup.read(
                file,
                (page, bytes) -> plan.route(page.keyStates(), manifest.partitions()).stream()
                        .filter(keyState -> BackupContents.isOfClient(keyState.key()))
                        .filter(keyState ->
                                !keyState.state().unexpired(nowMillis).values().isEmpty())
                        .limit(found.isEmpty() ? 1 : 0)
                        .forEach(keyState -> found.add(keyState.key())));
        return found.isEmpty() ? null : found.getFirst();
    }
}
