package dev.gramme.tools.backup;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.Location;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The last backup in an archive. The next one reuses the files of partitions that have not changed since.
 *
 * <p>The archive keeps a <em>summary</em> of each partition's last whole file, with the leaves of its Merkle tree. So
 * the next backup finds the changes without reading that file, even if the backup that wrote it was interrupted. If a
 * summary is missing or damaged, the whole partition is copied. Thread-safe.
 */
final class PreviousBackup {
    /** Some file systems record modification times only to two seconds. */
    private static final Duration TIME_STEP = Duration.ofSeconds(2);
    /**
     * The first backup of each hour verifies one file in 31, chosen by the hour. Since 31 is prime, backups at any
     * steady interval eventually verify every file. If the last backup is older than {@link #VERIFY_ALL_AFTER}, all
     * files are verified.
     */
    static final int TURNS = 31;

    private static final Duration VERIFY_ALL_AFTER = Duration.ofDays(8);

    private final Archive archive;
    /** The files that this process has written or verified. */
    private final Set<String> intact = ConcurrentHashMap.newKeySet();

    private final Map<Integer, BackupManifest.File> files = new TreeMap<>();

    /** By partition, the name of the whole file whose summary this process has saved last. */
    private final Map<Integer, String> summarised = new ConcurrentHashMap<>();

    /** When the last backup ended. A file that was modified later is verified before it is reused. */
    private final Instant written;
    /** The hours since the epoch, which decide which partitions' files are verified (see {@link #TURNS}). */
    private final long turn;

    private final boolean verifiesAll;
    /** Whether this is the first backup of the current hour. */
    private final boolean isNewTurn;

    /**
     * @param last null if there is none
     * @param now decides which files have their checksums verified
     */
    PreviousBackup(Archive archive, @Nullable Manifest last, Instant now) {
        this.archive = archive;
        if (last != null) {
            last.files().forEach(file -> files.put(file.partition(), file));
        }
        this.written = last == null ? Instant.MIN : ended(last);
        this.turn = Duration.between(Instant.EPOCH, now).toHours();
        this.verifiesAll = written.isBefore(now.minus(VERIFY_ALL_AFTER));
        this.isNewTurn = last == null || Manifest.timeOf(last.name()).isBefore(now.truncatedTo(ChronoUnit.HOURS));
    }

    private static Instant ended(Manifest manifest) {
        try {
            return Instant.parse(manifest.content().ended()).minus(TIME_STEP);
        } catch (DateTimeParseException unknown) {
            return Instant.MIN;
        }
    }

    /** The partition in the last backup; null if it has no file there. */
    BackupManifest.@Nullable File of(int partition) {
        return files.get(partition);
    }

    /** Returns the summary of the partition's last whole file, which may no longer exist; null if there is none. */
    BackupFile.@Nullable Facts summary(int partition) {
        try {
            ByteReader in = new ByteReader(Bytes.of(archive.read(summaryName(partition))));
            return new BackupFile.Facts(
                    in.bytes("name").text(),
                    in.varint("records"),
                    in.varint("plain size"),
                    in.varint("size"),
                    in.bytes("checksum").text(),
                    LeafTotals.decode(ByteBuffer.wrap(in.bytes("leaves").array())));
        } catch (IOException | MalformedException missingOrDamaged) {
            return null;
        }
    }

    /** Stores the summary of a whole file that this process has just written. */
    void save(int partition, BackupFile.Facts whole) throws IOException {
        intact.add(whole.name());
        summarised.put(partition, whole.name());
        ByteWriter out = new ByteWriter(LeafTotals.ENCODED_BYTES)
                .bytes(Bytes.utf8(whole.name()))
                .varint(whole.keyCount())
                .varint(whole.plainBytes())
                .varint(whole.bytes())
                .bytes(Bytes.utf8(whole.sha256()))
                .bytes(Bytes.of(whole.leaves().encode().array()));
        archive.write(summaryName(partition), out.toBytes().array());
    }

    /** Returns the files whose summaries this process has saved last. */
    List<String> summarised() {
        return List.copyOf(summarised.values());
    }

    static String summaryName(int partition) {
        return String.format(Locale.ROOT, "summaries/p%04d", partition);
    }

    /**
     * Whether both files of the partition are as the last backup left them. Their checksums are compared if it is the
     * partition's turn, or if a file may have been written since. A file that can't be read counts as changed, so that
     * one bad sector does not stop all later backups.
     */
    boolean isUnchanged(BackupManifest.File file) {
        BackupManifest.Changes changes = file.changes();
        boolean isItsTurn = verifiesAll || (isNewTurn && (file.partition() + turn) % TURNS == 0);
        return isUnchanged(file.file(), file.bytes(), file.sha256(), isItsTurn)
                && (changes == null || isUnchanged(changes.file(), changes.bytes(), changes.sha256(), isItsTurn));
    }

    /**
     * Whether the file exists with this size and content. The checksum needs a read of the whole file, so it is skipped
     * if the file is older than {@link #written} and it is not the file's turn.
     */
    private boolean isUnchanged(String name, long bytes, String sha256, boolean isItsTurn) {
        if (intact.contains(name)) {
            return true;
        }
        try {
            Location.Entry found = archive.location().find(Manifest.DATA + name);
            boolean isUnchanged = found != null
                    && found.bytes() == bytes
                    && ((found.modified().isBefore(written) && !isItsTurn)
                            || archive.sha256(Manifest.DATA + name).equals(sha256));
            if (isUnchanged) {
                intact.add(name);
            }
            return isUnchanged;
        } catch (IOException missingOrUnreadable) {
            return false;
        }
    }
}
