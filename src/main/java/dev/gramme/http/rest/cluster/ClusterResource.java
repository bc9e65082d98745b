package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.NodeLoads;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.message.cluster.NodeLoad;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.ClusterLoad;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RingAdmin;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Shows the cluster as this node sees it: its members, its status, the ring with the owners of each partition, the
 * plan, and the load. The <i>plan</i> is a preview of the ring after the staged changes. {@link RingChangeResource} has
 * the requests that change something.
 */
@Path("/v1/cluster")
@Produces(MediaType.WILDCARD)
public class ClusterResource {

    private final LocalNode node;
    private final RingAdmin ring;
    private final AntiEntropy antiEntropy;
    private final ClusterLoad load;
    private final RequestRunner requestRunner;

    public ClusterResource(
            LocalNode node, RingAdmin ring, AntiEntropy antiEntropy, ClusterLoad load, RequestRunner requestRunner) {
        this.node = node;
        this.ring = ring;
        this.antiEntropy = antiEntropy;
        this.load = load;
        this.requestRunner = requestRunner;
    }

    @GET
    @Path("members")
    public Uni<Reply> members(@Context RoutingContext http) {
        return requestRunner.show(
                MeasuredOperation.CLUSTER, http, () -> new ClusterJson(node, ring, antiEntropy).members());
    }

    @GET
    @Path("status")
    public Uni<Reply> status(@Context RoutingContext http) {
        return requestRunner.show(
                MeasuredOperation.CLUSTER, http, () -> new ClusterJson(node, ring, antiEntropy).status());
    }

    @GET
    @Path("ring")
    public Uni<Reply> ring(@Context RoutingContext http) {
        return requestRunner.show(
                MeasuredOperation.CLUSTER,
                http,
                () -> RingJson.of(ring.cluster().ring().topology()));
    }

    @GET
    @Path("plan")
    public Uni<Reply> plan(@Context RoutingContext http) {
        return requestRunner.run(
                MeasuredOperation.CLUSTER,
                http,
                () -> ring.administer(new ClusterCommand.Plan())
                        .chain(outcome -> new PlanReplies(ring, load)
                                .of(outcome, "owners=true".equals(http.request().query()))));
    }

    /** Asks every member for its load: request latencies, hints, pending repairs and disk space. */
    @GET
    @Path("load")
    public Uni<Reply> load(@Context RoutingContext http) {
        return requestRunner.run(
                MeasuredOperation.CLUSTER, http, () -> load.ask().map(loads -> Reply.json(200, json(loads))));
    }

    static NodeLoads json(SortedMap<NodeId, Optional<NodeLoad>> loads) {
        List<NodeLoads.Load> nodes = new ArrayList<>();
        loads.forEach((node, report) -> nodes.add(new NodeLoads.Load(
                node.name(), report.map(ClusterResource::reportJson).orElse(null))));
        return new NodeLoads(nodes);
    }

    private static NodeLoads.Report reportJson(NodeLoad load) {
        return new NodeLoads.Report(
                load.atMillis(),
                load.requests().stream()
                        .map(each -> new NodeLoads.Requests(each.upToMicros() / 1_000.0, each.count()))
                        .toList(),
                load.allRequests(),
                load.hints(),
                load.hintBytes(),
                load.repairsLeft(),
                load.incompletePartitions(),
                load.backgroundBytesPerSecond() == 0 ? null : load.backgroundBytesPerSecond(),
                load.backgroundBytes(),
                load.repairedKeys(),
                load.freeBytes(),
                load.diskBytes());
    }
}
