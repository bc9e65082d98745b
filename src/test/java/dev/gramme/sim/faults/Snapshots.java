package dev.gramme.sim.faults;

import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.controlplane.rollback.SavedDiskEpochs;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import dev.gramme.sim.checks.RollbacksAreNoticed.Witnesses;
import dev.gramme.sim.clients.SingleNodeWriter;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Restores disks from snapshots at the worst moments. */
final class Snapshots {
    /** Enough for an epoch to be made, sent and saved. */
    private static final int WITNESSED_MILLIS = 3_000;

    private final SimCluster cluster;
    private final BooleanSupplier isHealed;
    private final Randomness dice;
    private final List<SimNode> others;
    private final SimNode restored;

    Snapshots(SimCluster cluster, BooleanSupplier isHealed, Randomness dice) {
        this.cluster = cluster;
        this.isHealed = isHealed;
        this.dice = dice;
        this.others = new ArrayList<>(cluster.nodes());
        dice.shuffle(others);
        this.restored = others.removeLast();
    }

    /** Tells from the other disks whether the node's rollback must be noticed in time, whatever faults follow. */
    static Witnesses witnessesOf(SimNode node) {
        SimCluster cluster = node.cluster();
        SavedDiskEpochs snapshot = node.disk().marksOfSnapshot();
        Ring ring = cluster.rings().settled();
        boolean isKnownToAll = cluster.nodes().stream()
                .filter(other -> !other.id().equals(node.id()))
                .noneMatch(other -> snapshot.accountsFor(other.disk().epochs().of(node.id())));
        // The only member of a site serves local requests without a witness.
        return isKnownToAll && ring.members().size() > 1 && cluster.scenario().sites() == 1
                ? Witnesses.ALL
                : Witnesses.UNCERTAIN;
    }

    /** See {@link Fault#RESTORE_SNAPSHOT}. */
    void restoreTwice(boolean isClean) {
        after(500, () -> takeSnapshot(isClean));
        after(
                1_000 + WITNESSED_MILLIS,
                () -> restoreWithStaleOwner(() -> whenRebuilt(() -> restoreWithStaleOwner(() -> {}))));
    }

    private void restoreWithStaleOwner(Runnable next) {
        SimNode stale = others.getFirst();
        SimNode current = others.getLast();
        stale.crash();
        after(1_000, () -> {
            current.pause();
            restored.rollBackDisk(isOnlyFault() ? Witnesses.ALL : witnessesOf(restored));
            restored.loseMarksFor(2_500 * Timeline.MILLI);
            restored.start();
            new SingleNodeWriter(cluster, restored).burst(8);
            stale.start();
        });
        after(2_000, () -> {
            restored.crash();
            restored.start();
        });
        after(dice.between(2_500, 5_000), current::resume);
        after(5_000, next);
    }

    private void whenRebuilt(Runnable next) {
        boolean isRebuilt = cluster.isFullyReplicated() && !cluster.rollbacks().awaitsVerdict(restored.id());
        after(500, isRebuilt ? next : () -> whenRebuilt(next));
    }

    /** See {@link Fault#LATE_WITNESS}. */
    void restoreWithLateWitness() {
        // Members that share no partition with a node hear of its epochs only every ten seconds.
        SimNode witness = others.reversed().stream()
                .filter(this::sharesPartition)
                .findFirst()
                .orElse(others.getLast());
        others.remove(witness);
        after(400, () -> others.forEach(SimNode::crash));
        after(500, () -> takeSnapshot(dice.chance(0.5)));
        after(1_000 + WITNESSED_MILLIS, () -> {
            witness.crash();
            restored.rollBackDisk(isOnlyFault() ? Witnesses.SOME : Witnesses.UNCERTAIN);
            restored.start();
            others.forEach(SimNode::start);
        });
        // Meanwhile the restored node makes more epochs than it has lost.
        after(1_000 + 3 * WITNESSED_MILLIS, witness::start);
    }

    /** See {@link Fault#RESTORE_ALL_SNAPSHOTS}. */
    void restoreAll() {
        if (dice.chance(0.4)) {
            restoreAllOfStoppedCluster();
            return;
        }
        after(500, () -> takeSnapshot(dice.chance(0.5)));
        others.forEach(node -> after(1_000 + WITNESSED_MILLIS + dice.between(0, 2_000), node::snapshotDisk));
        after(4_000 + WITNESSED_MILLIS, () -> {
            if (haveOneRing()) {
                rollBackAll(isOnlyFault() ? Witnesses.SOME : Witnesses.UNCERTAIN);
            }
        });
    }

    /** Snapshots from both sides of a ring change may form two quorums for one key, which no checker could judge. */
    private boolean haveOneRing() {
        List<RingSnapshot> rings = cluster.nodes().stream()
                .flatMap(node -> Stream.ofNullable(node.topologyOfSnapshot()))
                .map(PersistedTopology::table)
                .toList();
        return rings.stream()
                .allMatch(ring -> ring.proposal() == null
                        && ring.settled().hash() == rings.getFirst().settled().hash());
    }

    /** Nodes that were added after the snapshots get empty disks, so that nobody remembers a later ring. */
    private void rollBackAll(Witnesses ofRestored) {
        cluster.nodes().forEach(node -> node.rollBackDisk(node == restored ? ofRestored : Witnesses.UNCERTAIN));
        cluster.history()
                .losses()
                .rollbacks()
                .allDisksRestored(cluster.timeline().nowNanos());
        cluster.nodes().stream()
                .flatMap(node -> Stream.ofNullable(node.topologyOfSnapshot()))
                .mapToLong(saved -> saved.table().settled().version())
                .max()
                .ifPresent(cluster.rings()::forgetAfter);
        cluster.nodes().forEach(node -> after(dice.between(1_000, 1_500), node::start));
    }

    /** The cluster stops for its snapshots, as before an upgrade, so that no disk has a witness. */
    private void restoreAllOfStoppedCluster() {
        after(1_500, () -> {
            cluster.nodes().forEach(SimNode::stopCleanly);
            cluster.nodes().forEach(SimNode::snapshotDisk);
            cluster.nodes().forEach(SimNode::start);
        });
        after(4_000 + WITNESSED_MILLIS, () -> rollBackAll(Witnesses.UNCERTAIN));
    }

    /** Other faults may keep the epochs from reaching the witnesses that a script has planned. */
    private boolean isOnlyFault() {
        return cluster.scenario().faults().size() == 1;
    }

    private boolean sharesPartition(SimNode other) {
        Ring ring = cluster.rings().settled();
        return IntStream.range(0, ring.partitions())
                .anyMatch(partition -> ring.owns(other.id(), partition) && ring.owns(restored.id(), partition));
    }

    private void takeSnapshot(boolean isClean) {
        if (isClean) {
            restored.stopCleanly();
        }
        restored.snapshotDisk();
        restored.start();
    }

    private void after(long millis, Runnable step) {
        cluster.timeline().after(millis * Timeline.MILLI, () -> {
            if (!isHealed.getAsBoolean()) {
                cluster.disturbed();
                step.run();
            }
        });
    }
}
