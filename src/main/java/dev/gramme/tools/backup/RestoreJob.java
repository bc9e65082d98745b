package dev.gramme.tools.backup;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.api.backup.RestoreResult;
import dev.gramme.api.backup.RestoredKeys;
import dev.gramme.model.text.Printable;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.PartitionChoice;
import dev.gramme.protocol.backup.restore.RestoreDelivery.Next;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestorePlan;
import dev.gramme.protocol.backup.restore.UnverifiedLeaves;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.rest.RestClient;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores a verified backup into a cluster.
 *
 * <ol>
 *   <li>Compare the backup's buckets and tables with the cluster's ({@link RestorePlan}), and stop if they conflict.
 *   <li>Stop if the backup could bring back values whose tombstones the cluster has purged since, or restore only
 *       the lost partitions ({@link AgeCheck}).
 *   <li>Prepare the buckets ({@link BucketSetup}), and send the states that an interrupted run has not sent yet.
 *   <li>Wait until every running owner has the states ({@link RestoreMembers}).
 *   <li>Compare the owners' Merkle leaves with the backup's ({@link OwnerLeaves}). Read the states back where they
 *       differ, and report the keys that have kept another value ({@link KeptKeys}).
 *   <li>Restore the access keys, which lets the applications in. Then start the change streams, which may be refused.
 * </ol>
 *
 * <p>The node that receives a state passes it on to its owners, usually as hints.
 */
public final class RestoreJob {
    /**
     * The flags of the command.
     *
     * @param returnDeleted whether to restore even if deleted values may reappear
     * @param giveUp how long to go on without progress
     */
    public record Settings(
            RestoreScope scope,
            boolean onlyLost,
            boolean returnDeleted,
            boolean accessKeys,
            int concurrency,
            Duration giveUp) {}

    /** Whether a finished restore has put any of the backup's values within reach of readers. */
    public enum RestoredValues {
        /** Also if a resumed restore can't tell. */
        SOME,
        /** The restored part of the backup has no live value. */
        NONE_IN_BACKUP,
        /** Each of its values has been deleted or replaced since. */
        ALL_OVERRULED
    }

    public record Outcome(RestoreResult result, RestoredValues values) {}

    /** The restore was refused, or could not finish. The message tells the user what to do. */
    public static final class FailedException extends Exception {
        FailedException(String message) {
            super(message);
        }
    }

    private final RestClient restClient;
    private final Settings settings;
    private final RestoreScope scope;
    private final StoredBackup backup;
    private final Manifest manifest;
    private final BackupContents contents;
    private final KeptKeys kept;
    private final ProgressLine line;
    private final RestoreTarget target;
    private final RestorePlan plan;
    private final BucketSetup buckets;
    /** Whether one bucket or table is restored under a new name ({@code --as}). */
    private final boolean isCopy;
    /** Whether the states return to the cluster that they came from, and not as a copy. */
    private final boolean isInPlace;

    /** Asks the cluster for its members and buckets, and plans the restore. Nothing is written yet. */
    public RestoreJob(
            RestClient restClient,
            Settings settings,
            StoredBackup backup,
            BackupContents contents,
            KeptKeys kept,
            ProgressLine line) {
        this.restClient = restClient;
        this.settings = settings;
        this.scope = settings.scope();
        this.backup = backup;
        this.manifest = backup.manifest();
        this.contents = contents;
        this.kept = kept;
        this.line = line;
        this.target = RestoreTarget.of(restClient);
        this.plan = scope.plan(contents, target, settings.returnDeleted());
        this.buckets = new BucketSetup(target, plan, settings.giveUp());
        this.isCopy = scope.newName() != null;
        this.isInPlace = !isCopy && target.isSourceOf(manifest);
    }

    public Outcome job() throws FailedException, IOException, InterruptedException {
        target.members().requireMajorities();
        if (!plan.differences().isEmpty()) {
            throw new FailedException(describeDifferences());
        }
        String accessKeys = settings.accessKeys() ? accessKeys() : null;
        // If the marker exists, a bucket with the new name was created by an earlier run of this restore, which may
        // continue.
        FirstRestoreMarker marker = target.firstRestoreOf(sourceName());
        if (plan.isNameTaken() && marker.find() == null) {
            throw new FailedException(
                    scope.newName() + " exists already, so nothing was restored. Give --as a new name");
        }
        Resumption resumption = new Resumption(restClient, backup, plan);
        RestoreProgress progress = resumption.loadProgress(target, scope);
        // Also null if this is the first restore, which the call then records.
        Instant firstRestore = isInPlace ? null : firstRestore(marker);
        AgeCheck age = new AgeCheck(settings, manifest, target, plan, isInPlace, firstRestore);
        Function<RestoreProgress, ParallelRestore> writes = sent -> new ParallelRestore(
                backup,
                target,
                plan,
                sent,
                kept,
                settings.giveUp(),
                file -> new RestoreOptions(age.fence(file), !isInPlace, /* isCheck= */ false));
        PartitionChoice choice = age.choosePartitions(writes.apply(progress).outdated(), progress.files() > 0);
        boolean leavesOutAccessKeys = accessKeys == null
                && !isInPlace
                && scope.part().isEmpty()
                && manifest.content().accessKeys() != null;
        RestoreWarnings.of(backup, plan, target, leavesOutAccessKeys)
                .forEach(warning -> System.err.println("gramme: warning: " + Printable.of(warning)));
        if (!isInPlace || settings.returnDeleted()) {
            Instant began = Instant.parse(manifest.content().began()).truncatedTo(ChronoUnit.SECONDS);
            System.err.println("gramme: this restore can bring back data that was erased after " + began
                    + ". Erase it again afterwards");
        }
        buckets.setProperties(
                bucket -> isCopy || contents.declares(bucket), scope.part().isEmpty());
        if (!buckets.missingBuckets().isEmpty()) {
            // A later run that has these buckets must not skip the files that this one sends without them.
            progress = resumption.loadProgress(target, scope);
        }
        ParallelRestore written;
        do {
            written = writes.apply(progress).limitTo(choice);
            write(written, progress);
        } while (target.members().awaitHints(settings.giveUp(), line) == Next.SEND_AGAIN);
        ParallelRestore reads = reads(age).limitTo(choice);
        readBack(reads);
        return new Outcome(
                finish(choice, accessKeys, marker, /* isFirst= */ firstRestore == null),
                restoredValues(written, reads));
    }

    private static RestoredValues restoredValues(ParallelRestore writes, ParallelRestore reads) {
        if (writes.hasSentNoValues()) {
            return RestoredValues.NONE_IN_BACKUP;
        }
        return reads.hasFoundNoneOf(writes) ? RestoredValues.ALL_OVERRULED : RestoredValues.SOME;
    }

    /** Lets the nodes read the states back. */
    private void readBack(ParallelRestore reads) throws FailedException, InterruptedException {
        String failure = reads.run(settings.concurrency(), () -> line.show("reading back: " + reads.progress()));
        line.end("reading back: " + reads.progress());
        if (!isPlanUnchanged() && failure == null) {
            failure = "a bucket was dropped, or a table deleted or created, during the restore";
        }
        if (failure != null) {
            throw new FailedException(failure + "\nRun the same command again");
        }
    }

    private RestoreResult finish(
            PartitionChoice choice, @Nullable String accessKeys, FirstRestoreMarker marker, boolean isFirst)
            throws IOException, InterruptedException {
        List<Integer> onlyLost = choice instanceof PartitionChoice.OnlyLost lost ? lost.partitions() : List.of();
        RestoredKeys restoredKeys = accessKeys == null ? null : target.restoreAccessKeys(accessKeys, settings.giveUp());
        buckets.startStreams(isInPlace);
        target.members().warnOfDead();
        if (!isInPlace
                && manifest.content().clusterId() != null
                && onlyLost.isEmpty()
                && hasRestoredAll(restoredKeys)) {
            marker.recordCompletion(isFirst ? null : manifest.name());
        }
        return result(backup, contents, target.cluster(), kept.finish(), restoredKeys, onlyLost)
                .withMissing(buckets.missingBuckets(), buckets.missingStreams());
    }

    private boolean hasRestoredAll(@Nullable RestoredKeys keys) {
        return scope.part().isEmpty()
                && scope.skipped().isEmpty()
                && buckets.missingBuckets().isEmpty()
                && manifest.isWhole()
                && backup.losses().stream().allMatch(lost -> lost.records() == 0)
                && (keys == null
                        ? manifest.content().accessKeys() == null
                        : keys.conflicting().isEmpty());
    }

    /** Returns the backup's access keys, after checking that they can be restored. */
    private String accessKeys() throws FailedException {
        if (!(manifest.content().accessKeys() instanceof String keys)) {
            throw new FailedException("backup " + manifest.name()
                    + " has no access keys, so nothing was restored. Only encrypted backups of version 0.6 or later have them."
                    + " Restore without --access-keys, and create the keys again");
        }
        if (!target.hasAccessKeys()) {
            throw new FailedException(
                    "--access-keys needs a secured cluster, so nothing was restored. On a node's host, run: gramme key init --data DIR");
        }
        return keys;
    }

    /** A backup from before its cluster had an id may have been restored earlier, under the name alone. */
    private @Nullable Instant firstRestore(FirstRestoreMarker marker) {
        Instant byName = isCopy || manifest.content().clusterId() == null
                ? null
                : target.firstRestoreOf(manifest.cluster()).find();
        Instant byId = marker.findOrRecord();
        return byName == null || (byId != null && byId.isBefore(byName)) ? byId : byName;
    }

    /** Returns the name of the {@link FirstRestoreMarker}. Each copy of a bucket or table has a marker of its own. */
    private String sourceName() {
        if (!isCopy) {
            return FirstRestoreMarker.nameOf(
                    manifest.cluster(), manifest.content().clusterId());
        }
        // The detours map each bucket of the backup to its new name, which is empty for all but the copied one.
        String newBucket = String.join("", plan.detours().values());
        // An earlier copy of this name may have been dropped, and the name given to a bucket that is none of ours.
        Long droppedMillis = target.drops().beganMillis().get(newBucket);
        return manifest.cluster() + ", " + manifest.name() + ", " + scope.part() + " as " + newBucket
                + (droppedMillis == null ? "" : ", dropped " + droppedMillis);
    }

    private void write(ParallelRestore writes, RestoreProgress progress)
            throws FailedException, IOException, InterruptedException {
        String failure = writes.run(settings.concurrency(), () -> line.show(writes.progress()));
        line.end(writes.progress());
        if (failure != null) {
            throw new FailedException(failure + "\nRun the same command again");
        }
        // A hint may be the only copy of a state, and its node may lose its disk. So the next run sends all states
        // again, also if this one is killed while it waits.
        progress.forget();
    }

    private ParallelRestore reads(AgeCheck age) {
        ParallelRestore reads = new ParallelRestore(
                backup,
                target,
                plan,
                /* progress= */ null,
                kept,
                settings.giveUp(),
                file -> new RestoreOptions(age.fence(file), !isInPlace, /* isCheck= */ true));
        if (UnverifiedLeaves.areComparable(plan, manifest.partitions(), target.partitions())
                && manifest.files().stream().anyMatch(OwnerLeaves::isWorthwhile)) {
            reads.skipVerified(new OwnerLeaves(target));
        }
        return reads;
    }

    /** Whether each bucket would still go where it was sent. A table gets another bucket whenever it is created. */
    private boolean isPlanUnchanged() {
        RestorePlan planNow = scope.plan(contents, RestoreTarget.of(restClient), settings.returnDeleted());
        buckets.missingBuckets().forEach(planNow::leaveOut);
        return planNow.detours().equals(plan.detours());
    }

    public static RestoreResult result(
            StoredBackup backup,
            BackupContents contents,
            @Nullable String cluster,
            RestoreResult.@Nullable Kept kept,
            @Nullable RestoredKeys accessKeys,
            List<Integer> onlyLost) {
        Manifest manifest = backup.manifest();
        return new RestoreResult(
                manifest.name(),
                onlyLost.isEmpty()
                        ? manifest.keyCount()
                        : manifest.files().stream()
                                .filter(file -> onlyLost.contains(file.partition()))
                                .mapToLong(BackupManifest.File::records)
                                .sum(),
                manifest.bytes(),
                cluster,
                manifest.isDuring(contents.transactions()),
                kept,
                backup.losses(),
                accessKeys,
                onlyLost,
                /* damagedBackups= */ List.of(),
                /* missingBuckets= */ List.of(),
                /* missingStreams= */ List.of());
    }

    private String describeDifferences() {
        String differences = plan.differences().stream()
                .map(difference -> "\n- " + Printable.of(difference))
                .collect(Collectors.joining());
        return "backup " + manifest.name() + " does not fit cluster " + target.cluster() + ", so nothing was restored:"
                + differences;
    }
}
