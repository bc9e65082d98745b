package dev.gramme.sim.faults;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.damage.OlderVersion;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.disk.DiskContents;
import dev.gramme.sim.disk.SimDisk;
import dev.gramme.sim.disk.SimReadErrors;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Losses;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Injects {@link Fault#READ_ERRORS}, {@link Fault#BAD_SECTORS} and {@link Fault#TRUNCATE_FILES}. */
final class FileFaults {

    /** How the other owners of a partition with a bad sector are doing. */
    private enum Others {
        WELL,
        ONE_UNREADABLE,
        ALL_UNREADABLE,
        ONE_INCOMPLETE
    }

    private final SimCluster cluster;
    private final List<Runnable> recoveries = new ArrayList<>();
    private boolean healed;

    FileFaults(SimCluster cluster) {
        this.cluster = cluster;
    }

    void failReads(List<SimNode> nodes, long nanos) {
        for (SimNode node : nodes) {
            failVolume(node, true);
            after(nanos, () -> failVolume(node, false));
        }
    }

    private void failVolume(SimNode node, boolean isFailing) {
        node.note(isFailing ? "can't read its disk" : "can read its disk again");
        cluster.disturbed();
        node.disk().readErrors().failVolume(isFailing);
    }

    /** Sectors for which the node has witnesses stay bad forever. The others recover when the faults end. */
    void addBadSectors(SimNode node, Randomness dice) {
        if (!beginLoss(node)) {
            return;
        }
        int turn = dice.below(Others.values().length);
        Ring ring = cluster.rings().settled();
        int[] owned = IntStream.range(0, ring.partitions())
                .filter(partition -> ring.owns(node.id(), partition))
                .toArray();
        for (int partition : owned) {
            List<SimNode> others = ring.owners(partition).stream()
                    .filter(owner -> !owner.equals(node.id()))
                    .map(cluster::node)
                    .toList();
            Others state = others.isEmpty() ? Others.ALL_UNREADABLE : Others.values()[turn++ % Others.values().length];
            switch (state) {
                case WELL -> {}
                case ONE_UNREADABLE -> addBadSector(dice.pick(others), partition, /* recovers= */ true);
                case ALL_UNREADABLE -> others.forEach(other -> addBadSector(other, partition, /* recovers= */ true));
                case ONE_INCOMPLETE ->
                    dice.pick(others).disk().incompletePartitions().markIncomplete(partition);
            }
            boolean hasWitnesses = state == Others.WELL
                    && others.stream()
                            .noneMatch(
                                    other -> other.disk().incompletePartitions().isIncomplete(partition));
            addBadSector(node, partition, /* recovers= */ !hasWitnesses);
            // As if the scrub had found it at once. Only the other owners' sectors are latent.
            node.disk().readErrors().scrub(partition);
            cluster.witnesses().sectorWentBad(partition);
        }
    }

    private void addBadSector(SimNode node, int partition, boolean recovers) {
        SimReadErrors errors = node.disk().readErrors();
        node.note("has a bad sector in partition " + partition);
        errors.addBadSector(partition);
        errors.onSetAside(given -> {
            cluster.witnesses().setsAside(node, given);
            node.quarantineCorruptPartition(given, RareCase.BAD_SECTOR_SET_ASIDE);
        });
        if (recovers) {
            recoveries.add(() -> errors.removeBadSector(partition));
        }
    }

    /** The files lose most of the run, so that the cluster has purged tombstones of values that they still have. */
    void beginTruncation(Randomness dice) {
        long faultNanos = cluster.scenario().faultSeconds() * Timeline.SECOND;
        after(
                faultNanos / 4,
                () -> truncateLater(dice.pick(cluster.nodes()), faultNanos * 2 / 3, dice.exponential(Timeline.SECOND)));
    }

    /** Later takes the node's files back to their present versions, except those that are replaced meanwhile. */
    private void truncateLater(SimNode node, long nanos, long downNanos) {
        SimDisk disk = node.disk();
        SortedMap<Integer, SortedMap<Key, VersionSet>> older = new TreeMap<>();
        int[] generations =
                IntStream.range(0, cluster.partitions()).map(disk::generation).toArray();
        for (int partition : disk.durable().partitionsWithStates()) {
            older.put(partition, new TreeMap<>(disk.durable().partition(partition)));
        }
        after(nanos, () -> {
            if (node.isUp() && beginLoss(node)) {
                node.crash();
                node.note("has truncated files");
                cluster.reached(RareCase.FILES_TRUNCATED);
                older.keySet().removeIf(partition -> generations[partition] != disk.generation(partition));
                older.replaceAll((partition, states) -> usesOlderVersion(node, partition) ? states : new TreeMap<>());
                disk.truncate(older);
                after(downNanos, () -> {
                    cluster.disturbed();
                    node.start();
                });
            }
        });
    }

    private boolean usesOlderVersion(SimNode node, int partition) {
        PersistedTopology saved = node.topologyFile().content();
        DiskContents durable = node.disk().durable();
        PurgeFence fence = PurgeFence.max(durable.promisedFence(partition), durable.purgedFence(partition));
        OlderVersion found = new OlderVersion(partition, /* isTruncated= */ true, !fence.isNone());
        return cluster.tampering()
                .olderVersion(found)
                .isUsable(
                        node.id(),
                        saved == null ? null : saved.table(),
                        cluster.scenario().replicas());
    }

    /** Returns whether the node may lose data, and if so, keeps other faults from destroying a second copy. */
    private boolean beginLoss(SimNode node) {
        if (cluster.history().losses().anyDiskLost()
                || !cluster.quorums().mayLoseDisk()
                || cluster.nodes().stream()
                        .anyMatch(any -> any.disk().corruptStates().isAny())) {
            return false;
        }
        cluster.disturbed();
        cluster.history()
                .losses()
                .record(node.id(), Losses.Kind.SILENT, cluster.timeline().nowNanos());
        return true;
    }

    private void after(long nanos, Runnable action) {
        cluster.timeline().after(nanos, () -> {
            if (!healed) {
                action.run();
            }
        });
    }

    void heal() {
        healed = true;
        recoveries.forEach(Runnable::run);
    }
}
