package dev.gramme.tools.backup;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.backup.restore.PartitionChoice;
import dev.gramme.protocol.backup.restore.RestorePlan;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.tools.backup.RestoreJob.FailedException;
import dev.gramme.tools.rest.RestClient;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link RestoreJob} from bringing back values whose tombstones the cluster has purged. It gives each file its
 * fence, and refuses the restore, or limits it to the lost partitions, if files are too old.
 */
final class AgeCheck {
    private final RestoreJob.Settings settings;
    private final Manifest manifest;
    private final RestoreTarget target;
    private final RestorePlan plan;
    private final boolean isInPlace;
    private final @Nullable Instant firstRestore;

    /**
     * @param isInPlace whether the states return to the cluster that they came from
     * @param firstRestore when the target first received a backup of the same cluster; null if never
     */
    AgeCheck(
            RestoreJob.Settings settings,
            Manifest manifest,
            RestoreTarget target,
            RestorePlan plan,
            boolean isInPlace,
            @Nullable Instant firstRestore) {
        this.settings = settings;
        this.manifest = manifest;
        this.target = target;
        this.plan = plan;
        this.isInPlace = isInPlace;
        this.firstRestore = firstRestore;
    }

    /**
     * Returns the fence of a file ({@link PurgeFences}). Nodes refuse a file whose fence is too low, and never one with
     * {@code HIGHEST}. The manifest calls a fence {@code stamp}.
     */
    PurgeFence fence(BackupManifest.File file) {
        if (settings.returnDeleted()) {
            return PurgeFence.HIGHEST;
        }
        if (isInPlace) {
            return PurgeFence.of(file.stamp());
        }
        // Deletes in the backup's own cluster do not matter here. But this cluster may have deleted values that an
        // earlier restore brought in.
        return firstRestore == null ? PurgeFence.HIGHEST : FirstRestoreMarker.fence(firstRestore);
    }

    /**
     * @param outdated the partitions whose files all members would refuse
     * @param begun whether an interrupted run has restored some files
     */
    PartitionChoice choosePartitions(List<Integer> outdated, boolean begun) throws FailedException {
        List<Integer> lost = settings.onlyLost() || !outdated.isEmpty() ? lostPartitions() : List.of();
        if (settings.onlyLost() && lost.isEmpty()) {
            throw new FailedException("no partition of the backup is lost in cluster " + target.cluster()
                    + ", so nothing was restored. Check that with 'gramme accept-loss', or restore without --lost");
        }
        PartitionChoice choice = PartitionChoice.of(outdated, lost, settings.onlyLost());
        if (choice instanceof PartitionChoice.Outdated refused) {
            throw new FailedException(describeOutdated(refused.partitions(), begun)
                    + (lost.isEmpty() ? "" : ". With --lost, that affects only the lost partitions"));
        }
        if (!settings.onlyLost() && !outdated.isEmpty()) {
            System.err.println("gramme: warning: restoring only the lost partitions, because the backup could bring"
                    + " deleted values back to the others");
        }
        return choice;
    }

    private List<Integer> lostPartitions() throws FailedException {
        String obstacle = "the cluster has another number of partitions than the backup, or a table was created again";
        try {
            if (manifest.partitions() == target.partitions() && !plan.movesKeys()) {
                return target.lostPartitions();
            }
        } catch (RestClient.RequestFailedException e) {
            System.err.println("gramme: warning: can't find out whether partitions are lost: " + e.getMessage());
            obstacle = "a member has not reported its losses";
        }
        if (settings.onlyLost()) {
            throw new FailedException("--lost can't be used, because " + obstacle + ". Nothing was restored");
        }
        return List.of();
    }

    /** Whether the files would pass with the fence of their date, which a backup gets only if all members answer. */
    private boolean failsOnlyForAbsentMembers(List<Integer> partitions) {
        PurgeFence dated =
                PurgeFence.ofBackup(Instant.parse(manifest.content().began()).toEpochMilli());
        return !manifest.content().unanswered().isEmpty()
                && manifest.content().scope().equals(Manifest.CLUSTER_SCOPE)
                && partitions.stream()
                        .allMatch(partition -> target.members()
                                .accepting(dated, partition, manifest.partitions())
                                .isPresent());
    }

    private String describeOutdated(List<Integer> partitions, boolean begun) {
        if (isInPlace && failsOnlyForAbsentMembers(partitions)) {
            String absent = String.join(", ", manifest.content().unanswered());
            return "backup " + manifest.name() + " was made without " + absent + ", and cluster " + target.cluster()
                    + " has purged tombstones since, or is about to. So " + (begun ? "nothing more" : "nothing")
                    + " was restored.\nThe backup is recent enough otherwise: it can undo only deletes that no node but "
                    + absent + " held at the time. To accept that, add --return-deleted";
        }
        String since = isInPlace
                ? "backup " + manifest.name() + " was made"
                : "backups of cluster " + manifest.cluster() + " were first restored into it (" + firstRestore + ")";
        String alternative = isInPlace
                ? "Restore a newer backup, or this one into another cluster, or one bucket with --as"
                : "Restore it into a new cluster, or with --as under a new name";
        return "cluster " + target.cluster() + " has purged tombstones since " + since
                + ", or is about to (partitions: " + partitions.size() + ", the first is " + partitions.getFirst()
                + "). The backup may contain values that were deleted since, so " + (begun ? "nothing more" : "nothing")
                + " was restored.\n" + alternative
                + ". To restore it anyway, add --return-deleted; deleted values may then reappear";
    }
}
