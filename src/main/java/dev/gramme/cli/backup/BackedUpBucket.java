package dev.gramme.cli.backup;

import dev.gramme.api.Bucket;
import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.document.DocumentState;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.message.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the values of one bucket from a backup, without a cluster. */
public final class BackedUpBucket {
    private final Path directory;
    private final Manifest manifest;
    private final String bucket;
    private final ConflictPolicy policy;

    private BackedUpBucket(Path directory, Manifest manifest, String bucket) {
        this.directory = directory;
        this.manifest = manifest;
        this.bucket = bucket;
        this.policy = manifest.content().buckets().stream()
                .filter(each -> each.bucket().equals(bucket))
                .findFirst()
                .flatMap(each -> ConflictPolicy.named(each.conflictPolicy()))
                .orElse(ConflictPolicy.SIBLINGS);
    }

    /**
     * Opens a backup, and prints a warning if it has gaps.
     *
     * @param directory that was given to {@code gramme backup}
     * @param name of the backup; null for the newest
     */
    public static BackedUpBucket open(Path directory, @Nullable String name, String bucket) throws IOException {
        Manifest manifest = ChosenBackup.manifest(directory, name);
        ChosenBackup.warnOfGaps(directory, manifest);
        return new BackedUpBucket(directory, manifest, bucket);
    }

    /** Returns another bucket of the same backup. */
    public BackedUpBucket other(String name) {
        return new BackedUpBucket(directory, manifest, name);
    }

    /** Returns the properties of all buckets in the backup that have their own. */
    public List<Bucket> buckets() {
        return manifest.content().buckets();
    }

    /** Receives a key with the values that readers would see. */
    public interface Values {
        void key(Key key, List<Version> siblings) throws IOException;
    }

    /** Returns the number of files to read. */
    public int files() {
        return manifest.files().size();
    }

    /**
     * Reads all keys that have a value. If this fails, the keys that were received before may be wrong too.
     *
     * @param wallMillis the time by which values have expired
     * @param fileRead is called after each file
     * @throws IOException naming the damaged file
     */
    public void read(long wallMillis, Values values, Runnable fileRead) throws IOException {
        for (BackupManifest.File file : manifest.files()) {
            new BackedUpPartition(directory, manifest, file).read((page, bytes) -> {
                for (Message.KeyState record : page.records()) {
                    if (record.key().bucket().equals(bucket)) {
                        List<Version> siblings = DocumentState.resolve(record.state(), policy, wallMillis)
                                .unexpired(wallMillis)
                                .values();
                        if (!siblings.isEmpty()) {
                            values.key(record.key(), siblings);
                        }
                    }
                }
            });
            fileRead.run();
        }
    }
}
