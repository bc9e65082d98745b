package dev.gramme.tools.backup;

import dev.gramme.api.Bucket;
import dev.gramme.api.backup.BackupManifest;
import dev.gramme.api.backup.RestoreResult;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.backup.chain.StateIndex;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.StateKind;
import dev.gramme.protocol.backup.restore.UnverifiedLeaves;
import dev.gramme.protocol.message.Message;
import dev.gramme.tools.SpillingMemory;
import dev.gramme.tools.StateDirectory;
import dev.gramme.tools.Workers;
import dev.gramme.tools.backup.chain.BlockReader;
import dev.gramme.tools.backup.chain.Chain;
import dev.gramme.tools.backup.chain.PageLeaves;
import dev.gramme.tools.backup.migration.OldBackups;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.DamageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** One backup in an archive, opened for reading. It needs no cluster. */
public final class StoredBackup {
    private final Archive archive;
    private final Manifest manifest;
    private final BlockReader blocks;
    private final PageLeaves pageLeaves = new PageLeaves();
    /** The findings of {@link #verify}, by partition. Later reads accept these losses, and no others. */
    private final SortedMap<Integer, RestoreResult.Lost> losses = Collections.synchronizedSortedMap(new TreeMap<>());
    /** The buckets that were verified, and that a restore reads. */
    private Predicate<String> wanted = bucket -> true;

    StoredBackup(Archive archive, Manifest manifest) throws IOException {
        this.archive = archive;
        this.manifest = manifest;
        this.blocks = new BlockReader(archive);
    }

    /** Receives a key with the values that readers would see. */
    public interface Values {
        void key(Key key, List<Version> siblings) throws IOException;
    }

    /** Avoids repeated downloads, until the result is closed. */
    public Closeable cacheDownloads() {
        blocks.cacheDownloads();
        return blocks;
    }

    public Manifest manifest() {
        return manifest;
    }

    public Path workDirectory() {
        return archive.location().workDirectory();
    }

    /** Returns the directory for a report that names keys, which an encrypted location must not show. */
    public Path reportDirectory() {
        return archive.isEncrypted() ? StateDirectory.create(System::getenv) : workDirectory();
    }

    /** Keeps {@code --keep} from removing this backup until the marker is closed. */
    public ReaderMarker markAsRead() throws IOException {
        return ReaderMarker.set(archive.location(), manifest.name());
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
                    + " is incomplete, because too few members delivered their data. Its values may be outdated");
        }
        if (!manifest.isOfCluster()) {
            System.err.println("gramme: backup " + manifest.name() + " has only the data of "
                    + manifest.content().scope());
        }
        List<String> unanswered = manifest.content().unanswered();
        if (!unanswered.isEmpty()) {
            System.err.println(
                    "gramme: " + String.join(", ", unanswered) + " did not answer, or only in part, when backup "
                            + manifest.name() + " was made. Data that no other member held is missing from it");
        }
    }

    /**
     * Checks what a restore of this scope reads, and returns what that holds. Damage is reported by {@link #losses}.
     *
     * @param isThorough whether to decode every state, and not only to compare the checksums
     */
    public BackupContents verify(RestoreScope scope, boolean isThorough) throws IOException, InterruptedException {
        long beganMillis = Instant.parse(manifest.content().began()).toEpochMilli();
        BackupContents contents = new BackupContents(
                RestoreTarget.properties(buckets()).values(), RestoreTarget.drops(buckets(), beganMillis));
        boolean isOfAll = isThorough && scope.part().isEmpty();
        wanted = isOfAll ? bucket -> true : scope.bucketsToRead(contents, buckets());
        Verification check = new Verification(archive, blocks, manifest.partitions(), wanted, contents);
        Verification.Depth depth = isOfAll
                ? Verification.Depth.WHOLE_FILES
                : isThorough ? Verification.Depth.STATES : Verification.Depth.CHECKSUMS;
        Workers.forEach(
                manifest.files(),
                "partitions checked",
                file -> check.run(file, depth).ifPresent(lost -> losses.put(file.partition(), lost)));
        // A transaction that was in flight during the backup may have written only some of its keys. These can be
        // checked only in a second pass, once the transaction statuses have all been read.
        Set<String> unfinished = contents.transactions().unfinishedBuckets();
        if (!unfinished.isEmpty()) {
            // The plan must know these buckets, to leave out those that are beyond the scope.
            unfinished.forEach(bucket -> contents.add(new StateKind(bucket, false, StateKind.Holds.NO_VALUE)));
            Workers.forEach(
                    manifest.files(),
                    "partitions searched for unfinished transactions",
                    file -> read(file, unfinished::contains, (page, bytes) -> {
                        synchronized (contents) {
                            page.keyStates()
                                    .forEach(each -> contents.transactions().compare(each, manifest.isOfAllMembers()));
                        }
                    }));
        }
        return contents;
    }

    public List<RestoreResult.Lost> losses() {
        return List.copyOf(losses.values());
    }

    /** Names the last backup before this one that has the partitions; empty if there is none. */
    private String lastWith(List<Integer> partitions) throws IOException {
        BackupHistory history = new BackupHistory(archive);
        Manifest earlier = history.newest(
                history.namesBefore(manifest),
                each -> each.isOfCluster()
                        && Collections.disjoint(each.content().missing(), partitions));
        return earlier == null
                ? ""
                : ". The latest earlier backup that has them is " + earlier.name()
                        + ": restore that one too, with --backup " + earlier.name();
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
            read(file, bucket::equals, (page, bytes) -> {
                for (Message.KeyState keyState : page.keyStates()) {

                    List<Version> siblings = DocumentState.resolve(keyState.state(), policy, now)
                            .unexpired(now)
                            .values();
                    if (!siblings.isEmpty()) {
                        values.key(keyState.key(), siblings);
                    }
                }
            });
            progress.accept(++filesRead / manifest.files().size());
        }
    }

    /**
     * Reads the current states of one partition, in no particular order of pages.
     *
     * @throws IOException if states are lost that {@link #verify} has not reported
     */
    void read(BackupManifest.File file, Chain.Pages pages) throws IOException {
        read(file, wanted, pages);
    }

    /**
     * As {@link #read}, but may leave out the states of the other leaves.
     *
     * @param choice gets the partition's Merkle leaves in this backup
     */
    void readLeaves(BackupManifest.File file, Function<long[], UnverifiedLeaves> choice, Chain.Pages pages)
            throws IOException {
        read(file, wanted, choice, pages);
    }

    private void read(BackupManifest.File file, Predicate<String> buckets, Chain.Pages pages) throws IOException {
        read(file, buckets, leaves -> UnverifiedLeaves.all(manifest.partitions()), pages);
    }

    private void read(
            BackupManifest.File file,
            Predicate<String> buckets,
            Function<long[], UnverifiedLeaves> choice,
            Chain.Pages pages)
            throws IOException {
        RestoreResult.Lost known = losses.get(file.partition());
        if (known != null && known.whole()) {
            return;
        }
        if (OldBackups.isOld(file)) {
            OldBackups.read(archive, file, manifest.partitions(), buckets, pages);
            return;
        }
        try (SpillingMemory memory = new SpillingMemory()) {
            Chain chain = Chain.open(blocks, file);
            StateIndex index = chain.index(buckets, memory::allocate);
            UnverifiedLeaves chosen = choice.apply(index.leaves());
            List<DamageException> damage = chain.read(index, buckets, manifest.partitions(), pageLeaves, chosen, pages);
            RestoreResult.Lost lost = Verification.lossOf(file, index, chosen, damage);
            if (lost.records() > (known == null ? 0 : known.records())) {
                throw damage.isEmpty() ? new IOException(lost.causes().getFirst()) : damage.getFirst();
            }
        }
    }
}
