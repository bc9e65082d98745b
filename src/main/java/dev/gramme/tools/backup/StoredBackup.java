package dev.gramme.tools.backup;

import dev.gramme.api.Bucket;
import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.document.DocumentState;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.Message;
import dev.gramme.tools.Workers;
import dev.gramme.tools.location.Archive;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One backup in an archive, opened for reading. It needs no cluster.
 *
 * <p>Each partition has a whole file, and perhaps a later file of changes ({@link BackupFile}). This class checks both
 * files, and presents them as one sequence of pages.
 */
public final class StoredBackup {
    /**
     * A backup is named after the time at which it began, or a later one if the previous backup was named by a clock
     * that was ahead. {@link #endedBy} allows for this much difference.
     */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

    private final Archive archive;
    private final Manifest manifest;

    StoredBackup(Archive archive, Manifest manifest) {
        this.archive = archive;
        this.manifest = manifest;
    }

    /** Receives a key with the values that readers would see. */
    public interface Values {
        void key(Key key, List<Version> siblings) throws IOException;
    }

    /** @param name of the backup; null for the newest */
    public static StoredBackup open(Archive archive, @Nullable String name) throws IOException {
        List<String> names = names(archive);
        if (name != null && !names.contains(name)) {
            throw new IOException("there is no backup '" + name + "' in " + archive + ". The newest is "
                    + names.getLast() + "; 'gramme backup --list' shows all");
        }
        return new StoredBackup(archive, Manifest.read(archive, name == null ? names.getLast() : name));
    }

    /** Opens the last complete backup of the whole cluster that had ended at this time. */
    public static StoredBackup endedBy(Archive archive, Instant time) throws IOException {
        for (String name : names(archive).reversed()) {
            if (Manifest.timeOf(name).isBefore(time.plus(MAX_CLOCK_SKEW))) {
                Manifest manifest = Manifest.read(archive, name);
                if (!manifest.ended().isAfter(time)
                        && manifest.isComplete()
                        && manifest.content().scope().equals("cluster")) {
                    return new StoredBackup(archive, manifest);
                }
            }
        }
        throw new IOException("no complete backup of the cluster in " + archive + " had ended at " + time
                + ". 'gramme backup --list' shows all");
    }

    private static List<String> names(Archive archive) throws IOException {
        List<String> names = Manifest.names(archive);
        if (names.isEmpty()) {
            throw new IOException("there is no backup in " + archive + ". Create one with 'gramme backup --to'");
        }
        return names;
    }

    public Manifest manifest() {
        return manifest;
    }

    public Path workDirectory() {
        return archive.location().workDirectory();
    }

    /** Keeps {@code --keep} from removing this backup until the mark is closed. */
    public ReaderMark markAsRead() throws IOException {
        return ReaderMark.set(archive.location(), manifest.name());
    }

    /** Returns the buckets that have properties of their own. */
    public List<Bucket> buckets() {
        return manifest.content().buckets();
    }

    public void warnOfGaps() throws IOException {
        List<Integer> missing = manifest.content().missing();
        if (!missing.isEmpty()) {
            System.err.println("gramme: backup " + manifest.name() + " does not contain partitions " + missing
                    + lastWith(missing));
        } else if (!manifest.isComplete()) {
            System.err.println("gramme: backup " + manifest.name()
                    + " is incomplete, because partitions moved or hints could not be read while it was made");
        }
        List<String> unanswered = manifest.content().unanswered();
        if (!unanswered.isEmpty()) {
            System.err.println("gramme: " + String.join(", ", unanswered) + " did not answer when backup "
                    + manifest.name() + " was made. Data that no other member held is missing from it");
        }
    }

    /** Checks every file, and returns what the backup holds. */
    public BackupContents verify() throws IOException, InterruptedException {
        BackupContents contents =
                new BackupContents(RestoreTarget.properties(buckets()).values());
        readAll("partitions checked", contents::add);
        // A transaction that was in flight during the backup may have written only some of its keys. These can be
        // checked only in a second pass, once the transaction records have all been read.
        if (contents.transactions().hasUnfinished()) {
            readAll(
                    "partitions searched for unfinished transactions",
                    keyState -> contents.transactions().compare(keyState, manifest.isOfAllMembers()));
        }
        return contents;
    }

    /** @param keyStates is called by one thread at a time */
    private void readAll(String progress, Consumer<Message.KeyState> keyStates)
            throws IOException, InterruptedException {
        Workers.forEach(
                manifest.files(),
                progress,
                file -> read(file, (page, bytes) -> {
                    synchronized (this) {
                        page.keyStates().forEach(keyStates);
                    }
                }));
    }

    /** Names the last backup before this one that has the partitions; empty if there is none. */
    private String lastWith(List<Integer> partitions) throws IOException {
        for (String earlier : Manifest.names(archive).reversed()) {
            if (earlier.compareTo(manifest.name()) < 0
                    && Collections.disjoint(
                            Manifest.read(archive, earlier).content().missing(), partitions)) {
                return ". The latest earlier backup that has them is " + earlier
                        + ": restore that one too, with --backup " + earlier;
            }
        }
        return "";
    }

    /**
     * Reads all keys of a bucket that have a live value. If this fails, the keys received before may be wrong too.
     *
     * @param progress receives the share of the files that have been read
     * @throws IOException naming the damaged file
     */
    public void readValues(String bucket, Values values, DoubleConsumer progress) throws IOException {
        long now = System.currentTimeMillis();
        ConflictPolicy policy = buckets().stream()
                .filter(each -> each.bucket().equals(bucket))
                .findFirst()
                .flatMap(each -> ConflictPolicy.named(each.conflictPolicy()))
                .orElse(ConflictPolicy.SIBLINGS);
        double filesRead = 0;
        for (BackupManifest.File file : manifest.files()) {
            read(file, (page, bytes) -> {
                for (Message.KeyState keyState : page.keyStates()) {
                    if (keyState.key().bucket().equals(bucket)) {
                        List<Version> siblings = DocumentState.resolve(keyState.state(), policy, now)
                                .unexpired(now)
                                .values();
                        if (!siblings.isEmpty()) {
                            values.key(keyState.key(), siblings);
                        }
                    }
                }
            });
            progress.accept(++filesRead / manifest.files().size());
        }
    }

    /**
     * Reads one partition: its whole file, with the leaves that changed later taken from its file of changes.
     *
     * @throws IOException if a file is damaged, or is not the one that the manifest names
     */
    void read(BackupManifest.File file, BackupFile.Pages pages) throws IOException {
        BackupManifest.Changes changes = file.changes();
        if (changes == null) {
            read(file.partition(), file.file(), file.records(), file.sha256(), pages);
            return;
        }
        BitSet replaced = BackupFile.replacedLeaves(archive, changes.file());
        BackupFile.Pages unchanged = (page, bytes) -> without(replaced, page, bytes, pages);
        LeafTotals older = read(file.partition(), file.file(), file.records(), file.sha256(), unchanged);
        LeafTotals newer = read(file.partition(), changes.file(), changes.records(), changes.sha256(), pages);
        // The two files together must give the Merkle root that the manifest has recorded.
        if (!changes.root().equals(Long.toHexString(older.rootWith(replaced, newer)))) {
            throw new IOException(
                    archive.location().describe(Manifest.DATA + changes.file()) + " does not belong to " + file.file());
        }
    }

    private LeafTotals read(int partition, String name, long keyCount, String sha256, BackupFile.Pages pages)
            throws IOException {
        String path = archive.location().describe(Manifest.DATA + name);
        BackupFile.Facts facts = BackupFile.read(archive, name, partition, manifest.partitions(), pages);
        if (!facts.sha256().equals(sha256) || facts.keyCount() != keyCount) {
            throw new IOException(path + " is damaged: it does not match the manifest of backup " + manifest.name()
                    + " (its SHA-256 is " + facts.sha256() + ")");
        }
        return facts.leaves();
    }

    /** Passes a page on to {@code pages}, without its states in the {@code replaced} leaves of the Merkle tree. */
    private void without(BitSet replaced, BackupPage page, byte[] bytes, BackupFile.Pages pages) throws IOException {
        List<Message.KeyState> kept = page.keyStates().stream()
                .filter(each -> !replaced.get(MerkleTree.leafOf(each.key().token(), manifest.partitions())))
                .toList();
        if (kept.size() == page.keyStates().size()) {
            pages.page(page, bytes);
        } else {
            BackupPage rest = new BackupPage(/* states= */ true, kept, page.complete());
            pages.page(rest, rest.encode());
        }
    }
}
