package dev.gramme.sim.clients;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.NodeProcess;
import dev.gramme.sim.RareCase;
import dev.gramme.sim.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Backs up a running cluster and restores the backup, as {@code gramme backup} and {@code gramme restore} do. The
 * backup reads pages from the nodes, hints first, and merges what several nodes have of a key. The restore sends each
 * partition again until a node has stored it, whatever clients have written since.
 *
 * <p>A restored value could undo a delete that was made after the backup and purged since. So nodes refuse the backup
 * of a partition if they have purged tombstones of that partition since. They accept it if all members contributed to
 * the backup and the purged deletes were older ({@link PurgeFence}).
 */
public final class SimBackup {
    private static final long TIMEOUT_NANOS = 3 * Timeline.SECOND;
    private static final long RETRY_NANOS = Timeline.SECOND / 5;
    /** Time after which every working node has sent its hints. */
    private static final long HINTS_FIRST_NANOS = Timeline.SECOND / 5;
    /**
     * Margin for differences between clocks, much shorter than in production: the simulator purges tombstones
     * after seconds instead of a day.
     */
    private static final long MARGIN_SECONDS = 1;

    private static final long SHORTER_MARGIN =
            PurgeFence.CLOCK_MARGIN_MILLIS / 1_000 - MARGIN_SECONDS << PurgeFence.UNIQUE_BITS;

    /** The backup of one partition. */
    private static final class PartitionBackup {
        final SortedMap<Key, VersionSet> states = new TreeMap<>();
        PageFences fences = PageFences.NONE;
        int unanswered;
        /** Whether all members have sent everything, hints first. */
        boolean isComplete;

        void add(BackupReply answer) {
            fences = fences.with(new PageFences(answer.fence(), answer.purgedFence(), answer.dated()));
            answer.page()
                    .keyStates()
                    .forEach(record -> states.merge(record.key(), record.state(), VersionSet::mergeAndRemember));
        }

        boolean hasSnapshotFence() {
            return isComplete
                    && unanswered == 0
                    && !fences.isTorn()
                    && !fences.dateFence().isNone()
                    && fences.dateFence().isOlderThan(PurgeFence.HIGHEST);
        }
    }

    private final SimCluster cluster;
    private final Randomness dice;
    private final BooleanSupplier healed;
    private final SortedMap<Integer, PartitionBackup> backups = new TreeMap<>();
    private long beganNanos;

    /** @param healed whether the faults are over; then the restore stops */
    public SimBackup(SimCluster cluster, Randomness dice, BooleanSupplier healed) {
        this.cluster = cluster;
        this.dice = dice;
        this.healed = healed;
    }

    /** Backs up one serving node or all of them. Answers that come after the start of {@link #restore} are left out. */
    public void backUp() {
        beganNanos = cluster.timeline().nowNanos();
        List<NodeProcess> serving = cluster.serving();
        if (serving.isEmpty()) {
            return;
        }
        boolean ofOneNode = dice.chance(0.3);
        List<NodeProcess> sources = ofOneNode ? List.of(dice.pick(serving)) : serving;
        boolean fromAllMembers = sources.getFirst().topology().settled().memberIds().stream()
                .allMatch(member ->
                        sources.stream().anyMatch(source -> source.node().equals(member)));
        for (int partition = 0; partition < cluster.partitions(); partition++) {
            int p = partition;
            PartitionBackup backup = new PartitionBackup();
            backup.isComplete = fromAllMembers;
            backups.put(p, backup);
            sources.forEach(source -> ask(source, p, backup, BackupSection.HINTS, null));
            cluster.timeline().after(HINTS_FIRST_NANOS, () -> {
                backup.isComplete &= backup.unanswered == 0;
                sources.forEach(source -> askOwner(source, p, backup));
            });
        }
    }

    private void askOwner(NodeProcess source, int partition, PartitionBackup backup) {
        if (source.topology().settled().owns(source.node(), partition)) {
            ask(source, partition, backup, BackupSection.STATES, null);
        }
    }

    private void ask(
            NodeProcess source, int partition, PartitionBackup backup, BackupSection section, @Nullable Key after) {
        backup.unanswered++;
        source.backUp(partition, section, after, answer -> {
            backup.unanswered--;
            BackupPage page = answer.page();
            if (answer.status() != ReplicaStatus.OK) {
                backup.isComplete = false;
                return;
            }
            backup.add(answer);
            if (!page.complete()) {
                ask(
                        source,
                        partition,
                        backup,
                        section,
                        page.keyStates().getLast().key());
            }
        });
    }

    public void restore() {
        cluster.trace().note(cluster.timeline().nowNanos(), "*** a backup is restored");
        backups.forEach((partition, backup) -> {
            List<Message.KeyState> records = new ArrayList<>();
            backup.states.forEach((key, state) -> records.add(new Message.KeyState(key, StateDigest.of(state), state)));
            if (!records.isEmpty()) {
                PurgeFence snapshotFence = backup.hasSnapshotFence()
                        ? cluster.tampering()
                                .backupFence(
                                        PurgeFence.of(backup.fences.dateFence().value() + SHORTER_MARGIN))
                        : PurgeFence.NONE;
                restore(partition, records, backup.fences.fence(), snapshotFence);
            }
        });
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
        PartitionBackup backup = backups.get(partition);
        return backup != null && fence.isNewerThan(backup.fences.fence());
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
