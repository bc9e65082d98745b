package dev.gramme.http.health;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot.MemberState;
import dev.gramme.protocol.controlplane.transition.RingStatus;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.readiness.QuorumAvailability;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RingAdmin;
import io.smallrye.health.api.HealthGroup;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;

/**
 * The health check {@code /q/health/group/cluster}, which tells an operator whether the cluster is fully healthy, for
 * example before the next disk is replaced. It passes while every member is up, every disk takes writes, all owners of
 * every partition are live, and this node has no unavailable file and no incomplete partition. A ring with fewer
 * members than N can pass, unless it has too few for the default W.
 *
 * <p>An evicted member that is down fails the check under {@code evictedDown}, because it may hold the only copy of a
 * write. A member that announced a restart counts as down too, because its partitions do have one owner less. The check
 * also lists it under {@code restarting}, so that an alarm can wait for it. This node fails the check while it starts
 * (is not {@code recovered}) or is about to stop ({@code draining}), and while its clock is wrong.
 */
@HealthGroup("cluster")
@Singleton
public final class ClusterCheck implements HealthCheck {
    private final LocalNode node;
    private final RingAdmin ringAdmin;
    private final AntiEntropy antiEntropy;

    public ClusterCheck(LocalNode node, RingAdmin ringAdmin, AntiEntropy antiEntropy) {
        this.node = node;
        this.ringAdmin = ringAdmin;
        this.antiEntropy = antiEntropy;
    }

    @Override
    public HealthCheckResponse call() {
        LocalNode.NodeState state = node.state();
        if (!state.recovered()) {
            return HealthCheckResponse.named("cluster")
                    .down()
                    .withData("detail", state.detail())
                    .build();
        }
        ClusterView view = ringAdmin.view();
        QuorumAvailability quorums = QuorumAvailability.of(
                view, 1, BucketProperties.defaultQuorum(view.ring().replicas()));
        List<String> files = node.unavailableFiles();
        RingStatus ring = ringAdmin.cluster().ring();
        String foreign = ringAdmin.cluster().rejectedPeers().problem().orElse("");
        int incomplete = antiEntropy.partitionsIncomplete();
        boolean isDataLost = !antiEntropy.lostPartitions().isEmpty();
        Optional<String> clock = node.clockProblem();
        String evictedDown =
                view.topology().evicted() instanceof NodeId evicted && isDown(evicted) ? evicted.name() : "";
        long hints = node.hints().values().stream().mapToLong(Long::longValue).sum();
        return HealthCheckResponse.named("cluster")
                .withData("seenBy", node.id().name())
                .withData("ring", view.topology().settled().version())
                .withData("foreignVolume", foreign)
                .withData("changing", ring.change() != null)
                .withData("waitingFor", String.join("; ", ring.waitingFor()))
                .withData("members", view.topology().requiredMembers().size())
                .withData("clock", clock.orElse(""))
                .withData("suspects", QuorumAvailability.names(quorums.suspects()))
                .withData("down", QuorumAvailability.names(quorums.down()))
                .withData("evictedDown", evictedDown)
                .withData("restarting", restarting(quorums, state.draining()))
                .withData("readOnly", QuorumAvailability.names(quorums.readOnly()))
                .withData("rolledBack", node.rollback().orElse(""))
                .withData("unavailableFile", files.isEmpty() ? "" : files.getFirst())
                .withData("partitions", quorums.partitions())
                .withData("n", view.ring().replicas())
                .withData("ownersPerPartition", view.ring().ownersPerPartition())
                .withData("partitionsBelowN", quorums.belowN())
                .withData("partitionsLacking", incomplete)
                .withData("lost", isDataLost ? AntiEntropy.DATA_LOST : "")
                .withData("hints", hints)
                .status(!state.draining()
                        && !view.topology().requiredMembers().isEmpty()
                        && clock.isEmpty()
                        && foreign.isEmpty()
                        && quorums.down().isEmpty()
                        && evictedDown.isEmpty()
                        && quorums.readOnly().isEmpty()
                        && files.isEmpty()
                        && quorums.belowN() == 0
                        && quorums.unwritable() == 0
                        && !isDataLost
                        && incomplete == 0)
                .build();
    }

    private boolean isDown(NodeId id) {
        return ringAdmin.cluster().members().stream()
                .noneMatch(member -> member.id().equals(id) && member.liveness() != Liveness.State.DOWN);
    }

    /**
     * The nodes that are down for a restart. This node is one of them while it stops, because the others already treat
     * it as down.
     */
    private String restarting(QuorumAvailability quorums, boolean draining) {
        return QuorumAvailability.names(ringAdmin.cluster().members().stream()
                .filter(member -> member.servingState() == MemberDescriptor.ServingState.LEAVING_FOR_RESTART)
                .map(MemberState::id)
                .filter(id -> node.whyAway(id).isEmpty())
                .filter(id -> quorums.down().contains(id) || (draining && id.equals(node.id())))
                .toList());
    }
}
