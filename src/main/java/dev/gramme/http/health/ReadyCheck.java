package dev.gramme.http.health;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RingAdmin;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/**
 * Passes while this node takes requests: it is in the ring, was not told to stop, and no loop is stuck.
 *
 * <p>A node that has just started first waits until it can reach a sloppy quorum of the default R and W for every
 * partition, for 30 seconds at most. After that the others no longer matter. Their death must not take the nodes that
 * still serve out of the load balancer.
 */
@Readiness
@ApplicationScoped
public class ReadyCheck implements HealthCheck {
    static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LocalNode node;
    private final RingAdmin ring;
    private final AntiEntropy antiEntropy;
    /** Whether a probe has found that this node reaches the quorums, or that it has waited long enough. */
    private volatile boolean serving;

    @Inject
    public ReadyCheck(LocalNode node, RingAdmin ring, AntiEntropy antiEntropy) {
        this.node = node;
        this.ring = ring;
        this.antiEntropy = antiEntropy;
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
        boolean inRing = view.takesRequests(node.id());
        BucketProperties defaults = BucketProperties.defaults("any", view.ring().replicas());
        QuorumAvailability quorums = QuorumAvailability.of(view, defaults.r(), defaults.w());
        boolean reachesQuorums = quorums.unreadable() == 0 && quorums.unwritable() == 0;
        return answer.withData("r", defaults.r())
                .withData("w", defaults.w())
                .withData("inRing", inRing)
                .withData("partitionsLacking", antiEntropy.partitionsIncomplete())
                .withData("partitionsBelowR", quorums.unreadable())
                .withData("partitionsBelowW", quorums.unwritable())
                .withData("suspects", QuorumAvailability.names(quorums.suspects()))
                .withData("down", QuorumAvailability.names(quorums.down()))
                .status(inRing && state.live() && !state.draining() && isServing(reachesQuorums))
                .build();
    }

    private boolean isServing(boolean reachesQuorums) {
        if (reachesQuorums || node.uptimeNanos() >= MAX_WAIT_NANOS) {
            serving = true;
        }
        return serving;
    }
}
