package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.Top;
import dev.gramme.http.Client;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.model.access.Permission;
import dev.gramme.runtime.beans.ClusterTraffic;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import org.jspecify.annotations.Nullable;

/**
 * Shows the hottest and largest keys, the busiest buckets and the slow requests of the whole cluster.
 *
 * <p>This is the data of {@code gramme top}. The names of keys may be personal data, so only administrators see them.
 * The client is null in a cluster without access keys, where everybody does.
 */
@Path("/v1/cluster/top")
@Produces(MediaType.WILDCARD)
public class TopResource {
    private final ClusterTraffic traffic;
    private final RequestRunner requestRunner;

    public TopResource(ClusterTraffic traffic, RequestRunner requestRunner) {
        this.traffic = traffic;
        this.requestRunner = requestRunner;
    }

    @GET
    public Uni<Reply> top(@Context RoutingContext http) {
        Client client = Client.of(http);

        return requestRunner.run(
                MeasuredOperation.CLUSTER,
                http,
                () -> traffic.top().map(top -> Reply.json(200, asSeenBy(client, top))));
    }

    static Top asSeenBy(@Nullable Client client, Top top) {
        if (client == null || client.may(Permission.ADMIN, null)) {
            return top;
        }
        return (client.maySeeTrafficOf(null) ? top : top.limitedTo(client::maySeeTrafficOf)).withoutKeys();
    }
}
