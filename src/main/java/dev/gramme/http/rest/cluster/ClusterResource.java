package dev.gramme.http.rest.cluster;

import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.protocol.node.admin.ClusterCommand;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RingAdmin;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.function.Supplier;

/** Shows the cluster as this node sees it: members, status, ring and plan. */
@Path("/v1/cluster")
@Produces(MediaType.WILDCARD)
public class ClusterResource {
    private final LocalNode node;
    private final RingAdmin ring;
    private final AntiEntropy antiEntropy;
    private final RequestRunner requestRunner;

    public ClusterResource(LocalNode node, RingAdmin ring, AntiEntropy antiEntropy, RequestRunner requestRunner) {
        this.node = node;
        this.ring = ring;
        this.antiEntropy = antiEntropy;
        this.requestRunner = requestRunner;
    }

    @GET
    @Path("members")
    public Uni<Reply> members(@Context RoutingContext http) {
        return answer(http, () -> new ClusterJson(node, ring, antiEntropy).members());
    }

    @GET
    @Path("status")
    public Uni<Reply> status(@Context RoutingContext http) {
        return answer(http, () -> new ClusterJson(node, ring, antiEntropy).status());
    }

    @GET
    @Path("ring")
    public Uni<Reply> ring(@Context RoutingContext http) {
        return answer(http, () -> RingJson.of(ring.cluster().ring().topology()));
    }

    @GET
    @Path("plan")
    public Uni<Reply> plan(@Context RoutingContext http) {
        return requestRunner.run(
                MeasuredOperation.CLUSTER,
                http,
                () -> ring.administer(new ClusterCommand.Plan())
                        .map(outcome -> RingJson.reply(
                                outcome, "owners=true".equals(http.request().query()))));
    }

    private Uni<Reply> answer(RoutingContext http, Supplier<? extends Record> json) {
        return requestRunner.run(
                MeasuredOperation.CLUSTER, http, () -> Uni.createFrom().item(() -> Reply.json(200, json.get())));
    }
}
