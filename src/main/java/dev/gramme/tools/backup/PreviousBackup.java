package dev.gramme.tools.backup;

import dev.gramme.api.Json;
import dev.gramme.api.backup.BackupManifest;
import dev.gramme.protocol.backup.chain.ChainPolicy;
import dev.gramme.tools.ErrorText;
import dev.gramme.tools.Workers;
import dev.gramme.tools.backup.chain.BlockReader;
import dev.gramme.tools.backup.chain.Chain;
import dev.gramme.tools.backup.chain.ChainCache;
import dev.gramme.tools.backup.chain.DataFiles;
import dev.gramme.tools.backup.migration.OldBackups;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.DamageException;
import dev.gramme.tools.location.Location;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The chains that a backup can continue: those of the last backups, as far as they are sound.
 *
 * <p>Until its manifest is written, a backup keeps a <em>summary</em> of each full copy, by which the next run finds
 * the file after an interruption. Thread-safe.
 */
final class PreviousBackup {
    /** Some file systems record modification times only to two seconds. */
    private static final Duration TIME_STEP = Duration.ofSeconds(2);

    /**
     * The first backup of each hour verifies one partition in 31, chosen by the hour. Since 31 is prime, backups at any
     * steady interval eventually verify every file. If the last backup is older than {@link #VERIFY_ALL_AFTER}, all
     * files are verified.
     */
    static final int TURNS = 31;

    private static final Duration VERIFY_ALL_AFTER = Duration.ofDays(8);
    private static final String SUMMARIES = "summaries/";

    /**
     * @param entry can be reused if the owners have its root; null if there is none, or if it must be replaced
     * @param chain the files that a new one would follow
     * @param merges for the {@link ChainPolicy.Link} of the new file
     */
    record Base(BackupManifest.@Nullable File entry, Chain chain, int merges) {}

    private final Archive archive;
    private final BlockReader blocks;
    private final Map<Integer, BackupManifest.File> entries = new ConcurrentHashMap<>();
    /** The files that this process has written or verified. */
    private final Set<String> intact = ConcurrentHashMap.newKeySet();

    private final Set<String> summaries = ConcurrentHashMap.newKeySet();
    /** Ends the names of the summaries that were written since the last backup. */
    private final String summarySuffix;
    /** When the last backup ended. A file that was modified later is verified before it is reused. */
    private final Instant written;

    /** In S3, the files from before {@link #written}. A listing needs one request for a thousand files. */
    private final Set<String> untouched = new HashSet<>();

    /**
     * By partition, since when its chain may hold outdated states. A full copy has none, so that is when it was last
     * current. The epoch stands for an unknown time.
     */
    private final Map<Integer, Instant> oldestData = new ConcurrentHashMap<>();

    private final @Nullable Duration keep;
    private final Instant now;
    /** Whether this is the first backup of the current hour. */
    private final boolean isNewTurn;

    PreviousBackup(Archive archive, List<Manifest> last, Instant now) throws IOException {
        this(archive, last, now, /* keep= */ null);
    }

    /**
     * @param last the backups to continue. The later ones take precedence
     * @param now decides which files have their checksums verified
     * @param keep for how long backups are kept; null for ever
     */
    PreviousBackup(Archive archive, List<Manifest> last, Instant now, @Nullable Duration keep) throws IOException {
        this.keep = keep;
        this.archive = archive;
        this.blocks = new BlockReader(archive);
        this.now = now;
        this.written = last.isEmpty() ? Instant.EPOCH : last.getLast().ended().minus(TIME_STEP);
        this.isNewTurn =
                last.isEmpty() || hourOf(Instant.parse(last.getLast().content().began())) != hourOf(now);
        this.summarySuffix =
                "-after-" + (last.isEmpty() ? "none" : last.getLast().name());
        for (Manifest manifest : last) {
            for (BackupManifest.File file : manifest.files()) {
                if (!OldBackups.isOld(file)) {
                    entries.put(file.partition(), file);
                    oldestData.put(file.partition(), manifest.oldestData(file));
                }
            }
        }
        archive.location().list(SUMMARIES).stream()
                .map(Location.Entry::name)
                .filter(name -> name.matches("p[0-9]{4,}(-after-.*)?"))
                .forEach(summaries::add);
        if (archive.location().isRemote() && !entries.isEmpty()) {
            archive.location().list(DataFiles.FOLDER).stream()
                    .filter(file -> file.modified().isBefore(written))
                    .forEach(file -> untouched.add(file.name()));
        }
    }

    private static long hourOf(Instant time) {
        return Duration.between(Instant.EPOCH, time).toHours();
    }

    Base of(int partition) throws IOException {
        BackupManifest.File entry = entryOf(partition);
        if (entry == null) {
            return new Base(null, Chain.empty(blocks), 0);
        }
        boolean isTooOld =
                keep != null && ChainPolicy.isTooOld(oldestData(partition).toEpochMilli(), now.toEpochMilli(), keep);
        if (isTooOld && DataFiles.isIncrement(entry.file())) {
            return new Base(null, Chain.empty(blocks), 0);
        }
        try {
            Chain whole = ChainCache.open(archive, blocks, entry);
            List<ChainPolicy.Link> sound =
                    whole.first(soundFiles(whole, partition)).links();
            ChainPolicy.Next next = ChainPolicy.next(isTooOld ? List.of() : sound);
            boolean isReusable = sound.size() == whole.links().size() && !ChainPolicy.isOvergrown(sound);
            return new Base(isReusable ? entry : null, whole.first(next.keptFiles()), next.merges());
        } catch (DamageException e) {
            return afterDamage(e);
        }
    }

    private Instant oldestData(int partition) {
        return oldestData.getOrDefault(partition, Instant.EPOCH);
    }

    /** Returns the entry for the manifest, which says how old the data of its chain may be. */
    BackupManifest.File dated(BackupManifest.File entry) {
        Instant oldest = oldestData(entry.partition());
        boolean isDated = DataFiles.isIncrement(entry.file()) && oldest.isAfter(Instant.EPOCH);
        return entry.withOldestData(isDated ? oldest.toString() : null);
    }

    /** Returns the base of a full copy. */
    Base afterDamage(DamageException damage) {
        System.err.println("gramme: " + damage.getMessage() + "; fetching the partition again");
        return new Base(null, Chain.empty(blocks), 0);
    }

    private BackupManifest.@Nullable File entryOf(int partition) {
        BackupManifest.File last = entries.get(partition);
        if (!summaries.contains(summaryName(partition)) || (last != null && intact.contains(last.file()))) {
            return last;
        }
        try {
            BackupManifest.File copy =
                    Json.read(archive.read(SUMMARIES + summaryName(partition)), BackupManifest.File.class);
            oldestData.put(partition, copy.oldestData() instanceof String time ? Instant.parse(time) : Instant.EPOCH);
            return copy;
        } catch (IOException damaged) {
            return last;
        }
    }

    /**
     * Counts the files before the first damaged one. It reads those that may have been modified, or have their turn.
     */
    private int soundFiles(Chain chain, int partition) throws IOException {
        boolean isItsTurn =
                written.isBefore(now.minus(VERIFY_ALL_AFTER)) || (isNewTurn && (partition + hourOf(now)) % TURNS == 0);
        List<String> names = chain.names();
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            boolean isTrusted = intact.contains(name) || (!isItsTurn && isUntouched(name));
            if (blocks.markers().files().contains(name) || !(isTrusted || chain.isIntact(i))) {
                System.err.println("gramme: " + archive.location().describe(DataFiles.FOLDER + name)
                        + " is damaged; fetching the partition again");
                return i;
            }
            intact.add(name);
        }
        return names.size();
    }

    private boolean isUntouched(String name) throws IOException {
        if (archive.location().isRemote()) {
            return untouched.contains(name);
        }
        return archive.location().find(DataFiles.FOLDER + name) instanceof Location.Entry found
                && found.modified().isBefore(written);
    }

    /** Notes a chain whose last file this process has just written. Another read of the partition continues it. */
    void save(BackupManifest.File entry, boolean isFullCopy) throws IOException {
        intact.add(entry.file());
        entries.put(entry.partition(), entry);
        if (isFullCopy) {
            oldestData.put(entry.partition(), now);
            archive.write(SUMMARIES + summaryName(entry.partition()), Json.write(entry.withOldestData(now.toString())));
            summaries.add(summaryName(entry.partition()));
        }
    }

    /** Returns the last file of each chain. */
    Stream<String> lastFiles() {
        return entries.values().stream().map(BackupManifest.File::file);
    }

    private String summaryName(int partition) {
        return String.format(Locale.ROOT, "p%04d", partition) + summarySuffix;
    }

    /** Call this once a manifest lists the files. */
    void deleteSummaries() throws InterruptedException {
        try {
            Workers.forEach(
                    summaries, "summaries removed", name -> archive.location().delete(SUMMARIES + name));
        } catch (IOException e) {
            System.err.println("gramme: warning: can't remove a summary: " + ErrorText.describe(e));
        }
    }
}
