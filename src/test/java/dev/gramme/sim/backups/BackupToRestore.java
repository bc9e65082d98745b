package dev.gramme.sim.backups;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.Drops;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The manifest and the files of a {@link SimBackup}. The partitions that are still being read are missing. */
final class BackupToRestore {
    /**
     * Margin for differences between clocks, much shorter than in production: the simulator purges tombstones
     * after seconds instead of a day.
     */
    private static final long MARGIN_SECONDS = 1;

    private static final long SHORTER_MARGIN =
            PurgeFence.CLOCK_MARGIN_MILLIS / 1_000 - MARGIN_SECONDS << PurgeFence.UNIQUE_BITS;

    private final SimCluster cluster;
    private final long beganNanos;
    private final List<BucketProperties> buckets;
    private final SortedMap<Integer, SimBackup.Partition> partitions;

    BackupToRestore(SimBackup backup) {
        MadeBackup made = backup.result();
        this.cluster = backup.cluster();
        this.beganNanos = made.beganNanos();
        this.buckets = made.buckets().inUse();
        this.partitions = new TreeMap<>(backup.partitions());
    }

    List<Integer> partitions() {
        return List.copyOf(partitions.keySet());
    }

    private SimBackup.Partition at(int partition) {
        return Objects.requireNonNull(partitions.get(partition));
    }

    List<Message.KeyState> states(int partition) {
        return at(partition).chain().states();
    }

    BackupContents contents() {
        // The bucket that is dropped again and again is left out, as if the backup had met one of its drops.
        BackupContents contents = new BackupContents(buckets, new Drops(Map.of(), Set.of(Bucket.DROPPED), 0));
        partitions().forEach(partition -> states(partition).forEach(contents::add));
        return contents;
    }

    /** Returns the fence that the manifest would have with the shorter margin, as long as the clocks keep to that. */
    PurgeFence fence(int partition) {
        PageFences pages = at(partition).fences();
        if (pages.dateFence().isNone() || !areTimesWithinMargin()) {
            return pages.fence();
        }
        PurgeFence dated =
                cluster.tampering().backupFence(PurgeFence.of(pages.dateFence().value() + SHORTER_MARGIN));
        return new PageFences(pages.fence(), pages.purgedFence(), dated)
                .fence(at(partition).read().isOfAllMembers());
    }

    private boolean areTimesWithinMargin() {
        return !cluster.history()
                .times()
                .mayReorder(
                        MARGIN_SECONDS * Timeline.SECOND / 2,
                        beganNanos,
                        cluster.timeline().nowNanos());
    }

    /** Counts what has happened since the backup to the states that are about to be sent. */
    void countRareCases(int partition, List<Message.KeyState> sent) {
        PurgeFence ofPages = at(partition).fences().fence();
        if (cluster.nodes().stream()
                .map(node -> node.disk().visible().restoreFence(partition))
                .anyMatch(
                        purge -> purge.isNewerThan(ofPages) && fence(partition).isAtLeast(purge))) {
            cluster.reached(RareCase.BACKUP_RESTORED_AFTER_PURGE);
        }
        sent.forEach(this::countRareCases);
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
