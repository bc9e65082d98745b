package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.NodeLoads;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.protocol.message.NodeLoad;
import dev.gramme.runtime.beans.ClusterLoad;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
import java.util.List;

/** Shows what all nodes have to do now. */
@Path("/v1/cluster/load")
@Produces(MediaType.WILDCARD)
public class LoadResource {
    private final ClusterLoad load;
    private final RequestRunner requestRunner;

    public LoadResource(ClusterLoad load, RequestRunner requestRunner) {
        this.load = load;
        this.requestRunner = requestRunner;
    }

    @GET
    public Uni<Reply> load(@Context RoutingContext http) {
        return requestRunner.run(
                MeasuredOperation.CLUSTER,
                http,
                () -> load.ask().map(loads -> {
                    List<NodeLoads.Load> nodes = new ArrayList<>();
                    loads.forEach((node, report) -> nodes.add(new NodeLoads.Load(
                            node.name(), report.map(LoadResource::json).orElse(null))));
                    return Reply.json(200, new NodeLoads(nodes));
                }));
    }

    private static NodeLoads.Report json(NodeLoad load) {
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
