package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.ClusterSettings;
import dev.gramme.http.Client;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.ClusterReports;
import dev.gramme.runtime.doctor.LocalDetails;
import dev.gramme.runtime.doctor.LocalUpkeep;
import dev.gramme.runtime.doctor.Rule;
import dev.gramme.runtime.history.HistoryExchange;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Gathers what an operator looks at first: the last hour, the dates of backups and certificates, and the settings. */
@Path("/v1/cluster")
@Produces(MediaType.WILDCARD)
public class OverviewResource {
    private final ClusterReports reports;
    private final AccessKeys clock;
    private final RequestRunner requestRunner;

    public OverviewResource(ClusterReports reports, AccessKeys clock, RequestRunner requestRunner) {
        this.reports = reports;
        this.clock = clock;
        this.requestRunner = requestRunner;
    }

    @GET
    @Path("history")
    public Uni<Reply> history(@Context RoutingContext http) {
        Client client = Client.of(http);
        // The titles of these findings name buckets.
        Set<String> hidden = client == null || client.maySeeTrafficOf(null)
                ? Set.of()
                : Set.of(Rule.HOT_KEY.id(), Rule.MANY_SIBLINGS.id());
        return show(
                http,
                () -> HistoryExchange.gather(reports, clock.now().wallMillis() / 1_000)
                        .map(history -> history.withoutEvents(hidden)));
    }

    @GET
    @Path("upkeep")
    public Uni<Reply> upkeep(@Context RoutingContext http) {
        return show(http, () -> reports.ask(LocalUpkeep.TOPIC).map(LocalUpkeep::merge));
    }

    @GET
    @Path("settings")
    public Uni<Reply> settings(@Context RoutingContext http) {
        return show(
                http,
                () -> reports.ask(LocalDetails.SETTINGS)
                        .map(answers -> new ClusterSettings(
                                answers.values().stream()
                                        .flatMap(Optional::stream)
                                        .toList(),
                                ClusterReports.silent(answers))));
    }

    private <T extends Record> Uni<Reply> show(RoutingContext http, Supplier<Uni<T>> gather) {
        return requestRunner.run(
                MeasuredOperation.CLUSTER, http, () -> gather.get().map(answer -> Reply.json(200, answer)));
    }
}
