package dev.gramme.sim.backups;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupRequest;
import dev.gramme.protocol.backup.sources.MemberReport;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.clients.ReplyOrTimeout;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.disk.DiskContents;
import dev.gramme.sim.engine.Timeline;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One node as a backup sees it: what it reported at the start, and the answers of its reader. */
final class SimSource {
    private static final long TIMEOUT_NANOS = 2 * Timeline.SECOND;

    private final Timeline timeline;
    private final SimNode node;
    private final BackupTampering tampering;
    private final long clusterId;
    private final MemberReport report;
    private final boolean hadHints;

    /** @param timeline that of the backup; the node may belong to another installation */
    SimSource(SimNode node, Timeline timeline) {
        this.timeline = timeline;
        this.node = node;
        this.tampering = node.cluster().tampering();
        this.clusterId = clusterId();
        Topology topology = view().topology();
        List<Integer> handsOff = MemberReport.mustHandOff(
                node.id(),
                topology.settled(),
                node.disk().incompletePartitions(),
                partition -> !disk().partition(partition).isEmpty());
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

    /** @param then receives null after a refusal, or if no answer comes */
    void ask(BackupRequest request, Consumer<@Nullable BackupReply> then) {
        if (!(node.process() instanceof NodeProcess process) || !node.isWorking() || clusterId() != clusterId) {
            then.accept(null);
            return;
        }
        new ReplyOrTimeout<BackupReply>(
                        timeline,
                        TIMEOUT_NANOS,
                        reply -> then.accept(reply != null && reply.status() == ReplicaStatus.OK ? reply : null))
                .run(waiting -> process.backUp(request, reply -> waiting.accept(tampering.backupReply(reply))));
    }
}
