package dev.gramme.http.health;

import dev.gramme.runtime.beans.LocalNode;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;

/** Passes while no serial loop is stuck. */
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
