package dev.gramme.tools.backup;

import dev.gramme.api.Bucket;
import dev.gramme.api.Json;
import dev.gramme.api.backup.BackupManifest;
import dev.gramme.api.backup.BackupOverview;
import dev.gramme.api.backup.LastBackup;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.backup.ReplicaCondition;
import dev.gramme.protocol.backup.sources.PartitionRead;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.tools.ErrorText;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.Workers;
import dev.gramme.tools.backup.chain.DataFiles;
import dev.gramme.tools.backup.source.BackupSource;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.Location;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RingMembers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes one backup, while the caller holds the archive's lock. It finds the members, lets {@link ParallelBackup} write
 * the data files, and finally writes the {@link Manifest}, without which the backup does not exist.
 *
 * <p>The keys of strong buckets are read from snapshots that the members take together ({@link SnapshotClient}), so
 * that no transaction is half in the backup. If a snapshot fails, it is taken again. In the end the backup is made
 * without one, and its manifest says that it may not be consistent.
 *
 * <p>The manifest may reuse the files of earlier backups in the same archive.
 */
public final class BackupJob {
    /** The pause before partitions that could not be read completely are read again. */
    private static final long SECOND_TRY_MILLIS = 2_000;
    /** Enough attempts to wait until a snapshot that a killed backup has left on the nodes expires. */
    private static final int MAX_SNAPSHOT_ATTEMPTS = 8;
    /** A ring change or an outage that does not end within seconds may take hours. */
    private static final int MAX_ATTEMPTS_IF_UNSETTLED = 5;

    private static final long FIRST_SNAPSHOT_PAUSE_MILLIS = 250;
    private static final long MAX_SNAPSHOT_PAUSE_MILLIS = 16_000;

    /** This machine's clock dates a backup only while it is so close to the cluster's. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(5);

    private final RestClient restClient;
    private final Archive archive;
    /** Whether to back up only the partitions of one node ({@code --node}). */
    private final boolean nodeAlone;

    private final int concurrency;
    private final InstantSource localClock;
    private final long beganNanos = System.nanoTime();
    private final LongAdder fetched = new LongAdder();
    private final ProgressLine line = new ProgressLine();
    /** Before the members were asked for their rings, buckets and hints. */
    private final Instant beganLocally;

    private final BackedUpBuckets buckets = new BackedUpBuckets();
    /** Why nodes did not answer, by their ids. */
    private final Map<String, String> absences = new TreeMap<>();
    /** Like a member that does not answer, each may have the only copies of sloppy writes. */
    private final Set<String> unreadOutsiders = new TreeSet<>();
    /** The sizes of the new files, by their names. */
    private final Map<String, Long> created = new TreeMap<>();

    /** The partitions to back up. */
    private final BitSet wanted = new BitSet();

    private MemberSurvey members;

    /** The cluster's name and settings, as one member has reported them. */
    private BackupOverview overview;

    /** When to take a snapshot. */
    public enum Snapshot {
        ALWAYS,
        IF_STRONG_BUCKETS,
        NEVER
    }

    /** @param incomplete the partitions that may lack states */
    public record Outcome(Manifest manifest, long newFiles, long newBytes, List<Integer> incomplete) {}

    /** The parts of the manifest that are known before the copy. */
    private record Context(
            PreviousBackup previous,
            Instant began,
            List<String> predecessors,
            BackedUpSetup setup,
            boolean wantsSnapshot) {}

    public BackupJob(
            RestClient restClient, Archive archive, boolean nodeAlone, int concurrency, InstantSource localClock) {
        this.localClock = localClock;
        this.restClient = restClient;
        this.archive = archive;
        this.nodeAlone = nodeAlone;
        this.concurrency = concurrency;
        this.beganLocally = localClock.instant();
        this.members = survey();
        this.overview = members.overview();
        use(members);
        if (nodeAlone) {
            overview.owns().forEach(wanted::set);
        } else {
            wanted.set(0, overview.partitions());
        }
    }

    /**
     * @param isFull whether to copy everything, and reuse no file of an earlier backup
     * @param keep for how long backups are kept, and so may chains keep what is outdated; null for ever
     */
    public Outcome job(Location.Lock lock, Snapshot snapshot, boolean isFull, @Nullable Duration keep)
            throws IOException, InterruptedException {
        Instant began = begin();
        BackupHistory history = new BackupHistory(archive);
        Manifest last = history.newest(history.names(), manifest -> true);
        Manifest lastWhole = last == null || last.isWhole() ? last : history.newest(history.names(), Manifest::isWhole);
        checkCluster(last);
        List<Manifest> own = Stream.concat(Stream.ofNullable(lastWhole), Stream.ofNullable(last))
                .filter(this::isOfThisCluster)
                .toList();
        List<String> predecessors =
                lastWhole == null ? List.of() : history.predecessorsAfter(lastWhole, overview.clusterId());
        BackedUpSetup setup = BackedUpSetup.read(members, archive.isEncrypted(), own.isEmpty() ? null : own.getLast());
        discardUploads();
        PreviousBackup previous = new PreviousBackup(archive, isFull ? List.of() : own, began, keep);
        boolean wantsSnapshot =
                snapshot == Snapshot.ALWAYS || (snapshot == Snapshot.IF_STRONG_BUCKETS && hasStrongBuckets());
        Optional<ParallelBackup> ofSnapshot = wantsSnapshot
                ? copySnapshot(previous, previous.lastFiles().findAny().isEmpty(), lock)
                : Optional.empty();
        ParallelBackup backup = ofSnapshot.isPresent() ? ofSnapshot.get() : copy(previous);
        line.end(backup.progress());
        buckets.addLateDrops(members.sources());
        if (!archive.location().sync(DataFiles.FOLDER)) {
            System.err.println("gramme: warning: the file system of " + archive + " can't fsync directories."
                    + " If its machine loses power in the next minute, back up again");
        }
        BitSet incomplete = backup.ofTooFewOwners();
        incomplete.or(backup.missing(wanted));
        Manifest manifest = new Manifest(
                Manifest.nameAfter(history.names(), began),
                content(
                        backup,
                        new Context(previous, began, predecessors, setup, wantsSnapshot),
                        ofSnapshot.isPresent(),
                        !incomplete.isEmpty()));
        deleteCreatedExcept(manifest.fileNames(), lock);
        publish(manifest, lock);
        previous.deleteSummaries();
        warn(manifest);
        return new Outcome(
                manifest,
                created.size(),
                created.values().stream().mapToLong(Long::longValue).sum(),
                incomplete.stream().boxed().toList());
    }

    private boolean hasStrongBuckets() {
        return Manifest.hasStrong(buckets.list(members.choice().ring()));
    }

    /** Returns the median of the members' times, or this machine's if that is about the same. */
    private Instant now() {
        Instant local = localClock.instant();
        List<Instant> times =
                members.sources().stream().map(BackupSource::now).sorted().toList();
        return isClose(times.get(times.size() / 2), local) ? local : times.get(times.size() / 2);
    }

    private static boolean isClose(Instant one, Instant other) {
        return Duration.between(one, other).abs().compareTo(MAX_CLOCK_SKEW) <= 0;
    }

    private Instant begin() {
        Instant began = now();
        if (!isClose(began, localClock.instant())) {
            System.err.println(
                    "gramme: warning: this machine's clock shows " + localClock.instant() + ", and the cluster's "
                            + began + ". The backup gets the cluster's time. Set the clock that is wrong");
        }
        return began.minus(Duration.between(beganLocally, localClock.instant()));
    }

    private boolean isOfThisCluster(Manifest earlier) {
        return earlier.content().clusterId() == null
                || Objects.equals(earlier.content().clusterId(), overview.clusterId());
    }

    /** A location belongs to one cluster, and to its successors with the same name and number of partitions. */
    private void checkCluster(@Nullable Manifest last) throws IOException {
        if (last == null) {
            return;
        }
        if (!last.cluster().equals(overview.cluster()) || last.partitions() != overview.partitions()) {
            throw new IOException(archive + " holds backups of cluster " + last.cluster() + " with "
                    + last.partitions() + " partitions. Use another location for cluster " + overview.cluster()
                    + " with " + overview.partitions());
        }
        if (!isOfThisCluster(last)) {
            System.err.println(
                    "gramme: warning: backup " + last.name()
                            + " is of an earlier cluster with this name. That cluster's backups stay until you pass --prune-lost");
        }
    }

    private void discardUploads() {
        try {
            archive.location().discardUploads(DataFiles.FOLDER);
        } catch (IOException e) {
            System.err.println(
                    "gramme: warning: can't remove the uploads of interrupted backups: " + ErrorText.describe(e));
        }
    }

    private ParallelBackup copy(PreviousBackup previous) throws IOException, InterruptedException {
        ParallelBackup backup = new ParallelBackup(archive, overview.partitions(), previous, fetched);
        BitSet again = read(backup);
        if (!again.isEmpty()) {
            // Perhaps the ring changed, or a node was restarting: try once more, with the current members.
            Thread.sleep(SECOND_TRY_MILLIS);
            try {
                use(surveyAgain());
                read(backup);
            } catch (RestClient.RequestFailedException e) {
                System.err.println("gramme: warning: can't look for the members again: " + e.getMessage());
            }
        }
        return backup;
    }

    /**
     * Reads the partitions that {@code backup} does not have completely yet. Returns those that are still incomplete.
     */
    private BitSet read(ParallelBackup backup) throws IOException, InterruptedException {
        BitSet again = backup.run(wanted, members, concurrency, () -> line.show(backup.progress()));
        created.putAll(backup.newFiles());
        return again;
    }

    /**
     * Copies from a snapshot. Nodes need memory for as long as they keep one, so if much may have to be copied, an
     * ordinary copy comes first. Its result is not used directly: the read of the snapshot continues its chains, and
     * fetches only the changes since.
     *
     * @param isFirst whether there are no chains to continue
     * @return empty if all attempts have failed
     */
    private Optional<ParallelBackup> copySnapshot(PreviousBackup previous, boolean isFirst, Location.Lock lock)
            throws IOException, InterruptedException {
        boolean needsOrdinaryCopy = isFirst;
        Backoff pauses = new Backoff(FIRST_SNAPSHOT_PAUSE_MILLIS, MAX_SNAPSHOT_PAUSE_MILLIS);
        for (int attempt = 1; ; attempt++) {
            if (needsOrdinaryCopy) {
                use(surveyAgain());
                copy(previous);
            }
            use(surveyAgain());
            ParallelBackup backup = new ParallelBackup(archive, overview.partitions(), previous, fetched);
            Optional<Rejection> failure;
            try (SnapshotClient snapshot = new SnapshotClient(members.sources())) {
                failure = snapshot.take();
                // For the next attempt: if the snapshot was taken but fails later, the read may have been too long for
                // it.
                needsOrdinaryCopy = failure.isEmpty();
                if (failure.isEmpty()) {
                    read(backup);
                    failure = snapshot.verify(backup.contributors());
                }
            }
            if (failure.isEmpty()) {
                return Optional.of(backup);
            }
            // Keeps the files that the next attempt can build on.
            deleteCreatedExcept(previous.lastFiles(), lock);
            boolean isUnsettled = members.choice().isRingChanging() || !members.hasMajorities();
            if (attempt >= (isUnsettled ? MAX_ATTEMPTS_IF_UNSETTLED : MAX_SNAPSHOT_ATTEMPTS)) {
                System.err.println("gramme: warning: no snapshot could be taken: "
                        + failure.get().reason() + ". Backing up without one");
                use(surveyAgain());
                return Optional.empty();
            }
            System.err.println(
                    "gramme: the snapshot has failed: " + failure.get().reason() + ". Trying again");
            TimeUnit.MILLISECONDS.sleep(pauses.nextMillis());
        }
    }

    private MemberSurvey survey() {
        return nodeAlone
                ? MemberSurvey.ofNode(restClient.to(restClient.urls().getFirst()), fetched)
                : MemberSurvey.ofCluster(restClient, fetched);
    }

    /** The node at {@code --url} may have gone down since the backup began. Any other member knows the ring too. */
    private MemberSurvey surveyAgain() {
        try {
            return survey();
        } catch (RestClient.RequestFailedException e) {
            for (BackupSource other : nodeAlone ? List.<BackupSource>of() : members.sources()) {
                try {
                    return MemberSurvey.ofCluster(other.client(), fetched);
                } catch (RestClient.RequestFailedException away) {
                    e.addSuppressed(away);
                }
            }
            throw e;
        }
    }

    private void use(MemberSurvey found) {
        if (overview.clusterId() instanceof String id
                && !id.equals(found.overview().clusterId())) {
            throw new RestClient.RequestFailedException(
                    "another cluster now answers at --url than when the backup began", false);
        }
        members = found;
        overview = found.overview();
        absences.putAll(found.absences());
        unreadOutsiders.addAll(found.unreadOutsiders());
        buckets.add(found.sources(), found.choice().ring());
    }

    private BackupManifest content(ParallelBackup backup, Context context, boolean isConsistent, boolean isIncomplete) {
        List<Bucket> merged = buckets.list(members.choice().ring());
        // Without a snapshot, a transaction that ran during the backup may be in it only in part. If the snapshot has
        // failed, the members that saw the transaction may be those that are down or have restarted.
        boolean duringTransactions = !isConsistent
                && Manifest.hasStrong(merged)
                && (context.wantsSnapshot()
                        || members.sources().stream().anyMatch(source -> source.hasSeenTransactionSince(beganNanos)));
        List<BackupManifest.File> files =
                backup.files().stream().map(context.previous()::dated).toList();
        SortedSet<String> unanswered = new TreeSet<>(backup.members(PartitionRead::incomplete));
        unanswered.addAll(unreadOutsiders);
        return new BackupManifest(
                overview.format() > BackupPage.PREVIOUS_FORMAT ? Manifest.FORMAT : Manifest.PREVIOUS_FORMAT,
                overview.cluster(),
                overview.clusterId(),
                nodeAlone ? "node " + overview.node() : Manifest.CLUSTER_SCOPE,
                context.began().toString(),
                now().toString(),
                overview.hash(),
                overview.partitions(),
                overview.replicas(),
                overview.ringVersion(),
                files.stream().mapToLong(BackupManifest.File::records).sum(),
                files.stream().mapToLong(BackupManifest.File::bytes).sum(),
                merged,
                List.copyOf(unanswered),
                backup.missing(wanted).stream().boxed().toList(),
                warnings(backup),
                duringTransactions,
                isConsistent,
                isIncomplete,
                localClock.instant().toString(),
                context.predecessors(),
                context.setup().setup(),
                context.setup().accessKeys(),
                files);
    }

    /**
     * Deletes the files that this run has written and no longer needs, for example after a failed snapshot. It throws
     * instead if the archive's lock has been lost.
     */
    private void deleteCreatedExcept(Stream<String> needed, Location.Lock lock)
            throws IOException, InterruptedException {
        DataFiles files = new DataFiles(created.keySet(), Set.of());
        needed.forEach(files::keep);
        Set<String> superseded = files.unneeded();
        created.keySet().removeAll(superseded);
        lock.confirm();
        Workers.forEach(superseded, "files removed", name -> archive.location().delete(DataFiles.FOLDER + name));
    }

    /**
     * Writes the manifest. If the lock was lost meanwhile, its new holder may have removed this backup's data files, so
     * the manifest is deleted again.
     */
    private void publish(Manifest manifest, Location.Lock lock) throws IOException {
        lock.confirm();
        Manifest.write(archive, manifest.name(), Json.tree(manifest.content()));
        try {
            lock.confirm();
        } catch (IOException lost) {
            archive.location().delete(Manifest.file(manifest.name()));
            throw lost;
        }
    }

    /**
     * Tells the members how a backup has ended, for their metrics, the alert about overdue backups and the doctor. It
     * is enough if one of them hears of it.
     */
    public void report(boolean isComplete, Duration overdueAfter) {
        String query = "?overdueAfter=" + overdueAfter.toSeconds() + (isComplete ? "" : "&failed=true");
        for (BackupSource source : members.sources()) {
            try {
                source.client().post("/v1/backups/reports" + query, LastBackup.class);
            } catch (RestClient.RequestFailedException away) {
                // The next backup tells it again.
            }
        }
    }

    private void warn(Manifest manifest) {
        if (Boolean.TRUE.equals(manifest.content().duringTransactions())) {
            System.err.println("gramme: warning: " + manifest.describeInconsistency());
        }
        manifest.content().warnings().forEach(warning -> System.err.println("gramme: " + warning));
    }

    private List<String> warningsAboutUnreadNodes(ParallelBackup backup) {
        List<String> warnings = new ArrayList<>();
        List<String> incomplete = backup.members(PartitionRead::incomplete);
        SortedMap<String, String> silent = new TreeMap<>(absences);
        silent.keySet().retainAll(incomplete);
        if (!silent.isEmpty()) {
            warnings.add(RingMembers.describe(silent));
        }
        members.choice()
                .refused()
                .forEach((node, reason) ->
                        warnings.add(node + " is left out, because " + reason + ". Run 'gramme doctor'"));
        if (!incomplete.isEmpty()) {
            warnings.add("records that exist only on " + String.join(", ", incomplete)
                    + " may be missing from this backup, and so may deletes."
                    + " Back up again when all members answer, because after the next purge, a restore of this one"
                    + " into the same cluster needs --return-deleted");
        }
        for (String node : unreadOutsiders) {
            warnings.add(node + " is outside the ring and was not read. If it has left or was joining, and has not"
                    + " handed off all its writes, those may be missing from this backup");
        }
        return warnings;
    }

    private List<String> warnings(ParallelBackup backup) {
        List<String> warnings = new ArrayList<>(backup.warnings());
        warnings.addAll(buckets.warnings());
        warnings.addAll(warningsAboutUnreadNodes(backup));
        BitSet missing = backup.missing(wanted);
        if (!missing.isEmpty()) {
            warnings.add("partitions " + missing
                    + " could not be read from any owner and are missing from this backup; the reasons are"
                    + " above. Run the same command again to fetch them");
        }
        int tooFew = backup.ofTooFewOwners().cardinality();
        if (tooFew > 0 && !nodeAlone) {
            backup.members(read -> read.conditions(ReplicaCondition.UNCHECKED))
                    .forEach(
                            member -> warnings.add(
                                    member
                                            + " does not count, because no other member has confirmed since its start that its disk is current"));
            warnings.add(
                    "this backup is incomplete, because fewer than half of the owners of "
                            + Units.count(tooFew, "partition")
                            + " delivered an intact copy. A restore uses it only with --backup. Back up again when more members answer");
        }
        return warnings;
    }
}
