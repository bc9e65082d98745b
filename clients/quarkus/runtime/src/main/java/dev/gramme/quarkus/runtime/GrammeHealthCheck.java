package dev.gramme.quarkus.runtime;

import dev.gramme.quarkus.ReactiveGramme;
import io.smallrye.health.api.AsyncHealthCheck;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Map;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/** The application is ready while each of its clients reaches a node that is ready. */
@Readiness
@Singleton
public class GrammeHealthCheck implements AsyncHealthCheck {
    private final GrammeClients clients;

    GrammeHealthCheck(GrammeClients clients) {
        this.clients = clients;
    }

    @Override
    public Uni<HealthCheckResponse> call() {
        return Multi.createFrom()
                .iterable(clients.all().entrySet())
                .onItem()
                .transformToUniAndMerge(
                        client -> new ReactiveGramme(client.getValue().async())
                                .isReady()
                                .map(isReady -> Map.entry(client.getKey(), isReady)))
                .collect()
                .asMap(Map.Entry::getKey, Map.Entry::getValue)
                .map(GrammeHealthCheck::response);
    }

    private static HealthCheckResponse response(Map<String, Boolean> ready) {
        HealthCheckResponseBuilder response =
                HealthCheckResponse.named("gramme").status(!ready.containsValue(false));
        ready.forEach((client, isReady) -> response.withData(client, isReady ? "ready" : "no node is ready"));
        return response.build();
    }
}
