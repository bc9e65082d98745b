package dev.gramme.sim.backups;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.CopyState;
import dev.gramme.protocol.backup.HintScan;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.backup.sources.MemberReport;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.SimNode;
import dev.gramme.sim.disk.DiskContents;
import dev.gramme.sim.disk.SimHints;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The answers of one simulated node to a backup. Null stands for a refusal, or for no answer. */
final class SimSource {
    private final SimNode node;
    private final BackupTampering tampering;
    private final long clusterId;
    private final MemberReport report;
    private final boolean hadHints;

    SimSource(SimNode node) {
        this.node = node;
        this.tampering = node.cluster().tampering();
        this.clusterId = clusterId();
        Topology topology = view().topology();
        List<Integer> handsOff = MemberReport.mustHandOff(
                node.id(),
                topology.settled(),
                node.disk().incompletePartitions(),
                partition -> !states(partition).isEmpty());
        this.report = tampering.memberReport(new MemberReport(
                node.id(),
                ClusterIdentity.text(clusterId),
                topology.settled(),
                topology.target(),
                Set.copyOf(handsOff)));
        this.hadHints = disk().hintCount() > 0;
    }

    private long clusterId() {
        return node.topologyFile().content() instanceof PersistedTopology stored
                ? stored.identity().id()
                : 0;
    }

    private ClusterView view() {
        return Objects.requireNonNull(node.process()).view();
    }

    private DiskContents disk() {
        return node.disk().visible();
    }

    MemberReport report() {
        return report;
    }

    Catalogue catalogue() {
        return Catalogue.of(node.buckets());
    }

    boolean hadHints() {
        return hadHints;
    }

    private boolean canRead(int partition) {
        return node.isWorking()
                && clusterId() == clusterId
                && !node.disk().readErrors().affects(partition)
                && !node.disk().corruptStates().isAny(partition);
    }

    /** Each page has one key. */
    @Nullable
    BackupPage hints(int partition, @Nullable Key after) {
        if (!canRead(partition)) {
            return null;
        }
        boolean isOwner = view().topology().settled().owns(node.id(), partition);
        return tampering.hintPage(
                new HintScan(new SimHints(node.disk()), partition, disk()::state, isOwner).page(after, 1));
    }

    @Nullable
    CopyState copy(int partition) {
        if (!canRead(partition)) {
            return null;
        }
        ReplicaStatus status = CopyState.status(
                node.id(), partition, view().topology(), node.disk().incompletePartitions());
        return tampering.statusOfCopy(status) == ReplicaStatus.OK ? CopyState.of(node.id(), partition, view()) : null;
    }

    SortedMap<Key, VersionSet> states(int partition) {
        return disk().partition(partition);
    }

    /** Like a Merkle root, this is equal for equal copies. */
    long root(int partition) {
        return states(partition).entrySet().stream()
                .mapToLong(each -> MerkleTree.entryHash(each.getKey().token(), StateDigest.of(each.getValue())))
                .sum();
    }

    PageFences fences(int partition) {
        return new PageFences(disk().promisedFence(partition), disk().purgedFence(partition), PurgeFence.NONE);
    }
}
