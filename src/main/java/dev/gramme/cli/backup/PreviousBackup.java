package dev.gramme.cli.backup;

import dev.gramme.api.backup.BackupManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The last backup in a directory. The next one takes over what has not changed since. */
final class PreviousBackup {
    /** Some file systems note a file's time only to two seconds. */
    private static final Duration TIME_STEP = Duration.ofSeconds(2);
    /**
     * Each backup reads one file in 31 again, other ones each hour. As 31 is a prime number, backups at any steady
     * interval, such as a day or a week, come round to every file. Rarer ones read all files.
     */
    static final int TURNS = 31;

    private static final Duration RARE = Duration.ofDays(8);

    private final Path data;
    private final LeavesFile leaves;
    private final Map<Integer, BackupManifest.File> files = new TreeMap<>();
    private final Instant written;
    private final long turn;
    private final boolean readsAll;

    /**
     * @param last null if there is none
     * @param now chooses the files to read again
     */
    PreviousBackup(Path directory, @Nullable Manifest last, Instant now) {
        this.data = Manifest.data(directory);
        this.leaves = new LeavesFile(directory);
        if (last != null) {
            last.files().forEach(file -> files.put(file.partition(), file));
        }
        this.written = last == null ? Instant.MIN : ended(last);
        this.turn = Duration.between(Instant.EPOCH, now).toHours();
        this.readsAll = written.isBefore(now.minus(RARE));
    }

    private static Instant ended(Manifest manifest) {
        try {
            return Instant.parse(manifest.content().ended()).minus(TIME_STEP);
        } catch (DateTimeParseException unknown) {
            return Instant.MIN;
        }
    }

    /** The partition in the last backup; null if that has nothing of it. */
    BackupManifest.@Nullable File of(int partition) {
        return files.get(partition);
    }

    /** The leaves over the partition's whole file in the last backup; null if they are not known. */
    @Nullable
    LeafTotals leaves(int partition) {
        BackupManifest.File file = of(partition);
        return file == null ? null : leaves.load(partition, BackupFile.root(file.file()));
    }

    /** Notes the leaves over a new file of the whole partition, for the next backup. */
    void save(int partition, LeafTotals ofWholeFile) throws IOException {
        leaves.save(partition, ofWholeFile);
    }

    /**
     * Whether both files of the partition are as the last backup left them. Their checksums are compared if it is the
     * partition's turn, or if a file may have been written since. A file that can't be read counts as changed, so that
     * one bad sector does not stop all later backups.
     */
    boolean isUnchanged(BackupManifest.File file) {
        BackupManifest.Changes changes = file.changes();
        boolean isItsTurn = readsAll || (file.partition() + turn) % TURNS == 0;
        return isUnchanged(file.file(), file.bytes(), file.sha256(), isItsTurn)
                && (changes == null || isUnchanged(changes.file(), changes.bytes(), changes.sha256(), isItsTurn));
    }

    private boolean isUnchanged(String name, long bytes, String sha256, boolean isItsTurn) {
        Path file = data.resolve(name);
        try {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
            boolean isUntouched = found.isRegularFile()
                    && found.size() == bytes
                    && found.lastModifiedTime().toInstant().isBefore(written);
            return isUntouched && !isItsTurn || BackupFile.isUnchanged(file, new BackupFile.Facts(0, bytes, sha256, 0));
        } catch (IOException missingOrUnreadable) {
            return false;
        }
    }
}
