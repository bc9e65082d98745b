package dev.gramme.http.health;

import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RingAdmin;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Startup;

/**
 * The startup probe, {@code /q/health/started}. It passes when the node has recovered, which means that it has replayed
 * its commit log and is processing events, and when it knows the ring of its cluster. Ring version 0 stands for no
 * ring.
 *
 * <p>The node need not be a member yet. An operator decides whether it joins, and the orchestrator must not restart it
 * while it waits for that.
 */
@Startup
@Singleton
public final class StartedCheck implements HealthCheck {
    private final LocalNode node;
    private final RingAdmin ring;

    public StartedCheck(LocalNode node, RingAdmin ring) {
        this.node = node;
        this.ring = ring;
    }

    @Override
    public HealthCheckResponse call() {
        LocalNode.NodeState state = node.state();
        boolean joined = state.recovered() && ring.view().topology().settled().version() > 0;
        return HealthCheckResponse.named("recovered and joined")
                .status(joined)
                .withData("recovered", state.recovered())
                .withData("joined", joined)
                .withData("detail", state.detail())
                .build();
    }
}
