package dev.gramme.http.health;

import dev.gramme.runtime.beans.LocalNode;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;

/**
 * The liveness probe, {@code /q/health/live}. It fails if one of the node's loops is stuck, so that the orchestrator
 * restarts the node.
 */
@Liveness
@Singleton
public final class LiveCheck implements HealthCheck {
    private final LocalNode node;

    public LiveCheck(LocalNode node) {
        this.node = node;
    }

    @Override
    public HealthCheckResponse call() {
        LocalNode.NodeState state = node.state();
        return HealthCheckResponse.named("loops")
                .status(state.live())
                .withData("detail", state.detail())
                .build();
    }
}
