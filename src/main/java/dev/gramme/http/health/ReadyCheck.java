package dev.gramme.http.health;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.protocol.message.cluster.NodeLoad;
import dev.gramme.protocol.readiness.QuorumAvailability;
import dev.gramme.protocol.readiness.Readiness;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.ClusterLoad;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RingAdmin;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;

/**
 * The readiness probe, {@code /q/health/ready}, by which a load balancer or orchestrator decides whether this node gets
 * requests. It gathers the facts, lets {@link Readiness} decide, and names what the node waits for.
 */
@org.eclipse.microprofile.health.Readiness
@ApplicationScoped
public class ReadyCheck implements HealthCheck {
    private static final Duration MAX_WAIT_FOR_REPORTS = Duration.ofSeconds(2);

    private final LocalNode node;
    private final RingAdmin ring;
    private final AntiEntropy antiEntropy;
    private final ClusterLoad load;
    private final Readiness readiness = new Readiness();

    public ReadyCheck(LocalNode node, RingAdmin ring, AntiEntropy antiEntropy, ClusterLoad load) {
        this.node = node;
        this.ring = ring;
        this.antiEntropy = antiEntropy;
        this.load = load;
    }

    @Override
    public HealthCheckResponse call() {
        LocalNode.NodeState state = node.state();
        HealthCheckResponseBuilder answer = HealthCheckResponse.named("sloppy quorum")
                .withData("recovered", state.recovered())
                .withData("draining", state.draining())
                .withData("writable", state.writable())
                .withData("detail", state.detail());
        if (!state.recovered()) {
            return answer.down().build();
        }
        ClusterView view = ring.view();
        BucketProperties defaults = BucketProperties.defaults("any", view.ring().replicas());
        QuorumAvailability quorums = QuorumAvailability.ofDefaults(view);
        RebuildStatus rebuild = antiEntropy.rebuild();
        Optional<String> isolation = node.isolation();
        Optional<String> startObstacle =
                hasStarted() ? Optional.empty() : node.readyObstacle().map(Rejection::reason);
        if (!rebuild.isDone()) {
            answer.withData("rebuild", rebuild.progress());
        }
        isolation.or(() -> startObstacle).or(rebuild::obstacle).ifPresent(text -> answer.withData("waitingFor", text));
        return answer.withData("r", defaults.r())
                .withData("w", defaults.w())
                .withData("inRing", view.takesRequests(node.id()))
                .withData("partitionsLacking", antiEntropy.partitionsIncomplete())
                .withData("partitionsBelowR", quorums.unreadable())
                .withData("partitionsBelowW", quorums.unwritable())
                .withData("suspects", QuorumAvailability.names(quorums.suspects()))
                .withData("down", QuorumAvailability.names(quorums.down()))
                .status(isReady(new Readiness.Situation(
                        node.id(),
                        view,
                        quorums,
                        rebuild,
                        state.live() && !state.draining(),
                        isolation.isPresent(),
                        startObstacle.isPresent(),
                        node.isFirstBoot(),
                        !ring.cluster().clusterId().isEmpty(),
                        node.uptimeNanos())))
                .build();
    }

    private synchronized boolean hasStarted() {
        return readiness.hasStarted();
    }

    private synchronized boolean needsReports(Readiness.Situation situation) {
        return readiness.needsReports(situation);
    }

    /** Probes may overlap, and none must wait for the reports of another. */
    private boolean isReady(Readiness.Situation situation) {
        SortedMap<NodeId, Optional<NodeLoad>> reports =
                needsReports(situation) ? askMembers() : Collections.emptySortedMap();
        synchronized (this) {
            return readiness.isReady(situation, reports);
        }
    }

    private SortedMap<NodeId, Optional<NodeLoad>> askMembers() {
        return load.ask()
                .ifNoItem()
                .after(MAX_WAIT_FOR_REPORTS)
                .recoverWithItem(Collections.emptySortedMap())
                .await()
                .indefinitely();
    }
}
