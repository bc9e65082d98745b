package dev.gramme.sim.backups;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.clients.ReplyOrTimeout;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Backs up a running cluster, and later restores that backup into it. Each partition is sent again until a node has
 * stored it, whatever clients have written since.
 *
 * <p>A restored value could undo a delete that was made after the backup and purged since. So nodes refuse the backup
 * of a partition if they have purged tombstones of that partition since. They accept it if all members contributed to
 * the backup and the purged deletes were older ({@link PurgeFence}).
 */
public final class SimRestore {
    private static final long TIMEOUT_NANOS = 3 * Timeline.SECOND;
    private static final long RETRY_NANOS = Timeline.SECOND / 5;

    /**
     * Margin for differences between clocks, much shorter than in production: the simulator purges tombstones
     * after seconds instead of a day.
     */
    private static final long MARGIN_SECONDS = 1;

    private static final long SHORTER_MARGIN =
            PurgeFence.CLOCK_MARGIN_MILLIS / 1_000 - MARGIN_SECONDS << PurgeFence.UNIQUE_BITS;

    private final SimCluster cluster;
    private final Randomness dice;
    private final BooleanSupplier healed;
    private SortedMap<Integer, SimBackup.Partition> backups = new TreeMap<>();
    private long beganNanos;

    /** @param healed whether the faults are over; then the restore stops */
    public SimRestore(SimCluster cluster, Randomness dice, BooleanSupplier healed) {
        this.cluster = cluster;
        this.dice = dice;
        this.healed = healed;
    }

    /** Backs up one node or the cluster. A {@link #restore} leaves out the partitions that are still being read. */
    public void backUp() {
        beganNanos = cluster.timeline().nowNanos();
        if (cluster.backups().backUp(/* isOfOneNode= */ dice.chance(0.3)) instanceof SimBackup backup) {
            backups = backup.partitions();
        }
    }

    public void restore() {
        cluster.trace().note(cluster.timeline().nowNanos(), "*** a backup is restored");
        backups.forEach((partition, backup) -> {
            if (!backup.chain().states().isEmpty()) {
                restore(partition, backup.chain().states(), backup.fences().fence(), snapshotFence(backup));
            }
        });
    }

    /** Returns the fence that the manifest would have with the shorter margin. */
    private PurgeFence snapshotFence(SimBackup.Partition backup) {
        PageFences pages = backup.fences();
        PurgeFence dated = pages.dateFence().isNone()
                ? PurgeFence.NONE
                : cluster.tampering()
                        .backupFence(PurgeFence.of(pages.dateFence().value() + SHORTER_MARGIN));
        return new PageFences(pages.fence(), pages.purgedFence(), dated)
                .fence(backup.read().isOfAllMembers());
    }

    /** @param snapshotFence the fence to try if nodes refuse {@code fence}; 0 if there is none */
    private void restore(int partition, List<Message.KeyState> records, PurgeFence fence, PurgeFence snapshotFence) {
        List<NodeProcess> serving = cluster.serving();
        if (healed.getAsBoolean()) {
            return;
        }
        if (serving.isEmpty()) {
            cluster.timeline().after(RETRY_NANOS, () -> restore(partition, records, fence, snapshotFence));
            return;
        }
        records.forEach(this::countRareCases);
        NodeProcess target = dice.pick(serving);
        new ReplyOrTimeout<RestoreOutcome>(cluster.timeline(), TIMEOUT_NANOS, outcome -> {
                    if (outcome == null || outcome.failure() != null) {
                        cluster.timeline().after(RETRY_NANOS, () -> restore(partition, records, fence, snapshotFence));
                    } else if (outcome.outdated() && snapshotFence.isNewerThan(fence) && areTimesWithinMargin()) {
                        restore(partition, records, snapshotFence, PurgeFence.NONE);
                    } else if (outcome.isRestored() && isAfterPurge(partition, fence)) {
                        cluster.reached(RareCase.BACKUP_RESTORED_AFTER_PURGE);
                    }
                })
                .run(reply -> target.restore(partition, new RestoreOptions(fence, false, false), records, reply));
    }

    private boolean areTimesWithinMargin() {
        return !cluster.history()
                .times()
                .mayReorder(
                        MARGIN_SECONDS * Timeline.SECOND / 2,
                        beganNanos,
                        cluster.timeline().nowNanos());
    }

    /** Returns whether this is the snapshot fence and not the older one of the pages. */
    private boolean isAfterPurge(int partition, PurgeFence fence) {
        SimBackup.Partition backup = backups.get(partition);
        return backup != null && fence.isNewerThan(backup.fences().fence());
    }

    private void countRareCases(Message.KeyState record) {
        VersionSet now = cluster.mergedState(record.key());
        for (Version sibling : record.state().values()) {
            if (now.context().covers(sibling.dot())
                    && now.siblings().stream().noneMatch(kept -> kept.dot().equals(sibling.dot()))) {
                cluster.reached(
                        now.values().isEmpty() ? RareCase.DELETED_VALUE_RESTORED : RareCase.REPLACED_VALUE_RESTORED);
            }
        }
    }
}
