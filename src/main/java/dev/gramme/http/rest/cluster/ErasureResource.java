package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.ErasureStatus;
import dev.gramme.http.Client;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.runtime.beans.AntiEntropy;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;

/** Shows the cluster's erasure watermark, and starts a round of erasure. */
@Path("/v1/cluster/erasure")
@Produces(MediaType.WILDCARD)
public class ErasureResource {
    private final AntiEntropy antiEntropy;
    private final RequestRunner requestRunner;

    public ErasureResource(AntiEntropy antiEntropy, RequestRunner requestRunner) {
        this.antiEntropy = antiEntropy;
        this.requestRunner = requestRunner;
    }

    @GET
    public Uni<Reply> erasure(@Context RoutingContext http) {
        return requestRunner.show(MeasuredOperation.CLUSTER, http, () -> statusFor(http));
    }

    @POST
    public Uni<Reply> eraseNow(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.CLUSTER_CHANGE, http, () -> {
            String query = http.request().query();
            if (query != null && !query.isEmpty()) {
                throw ProblemKind.BAD_PARAMETER.failed(
                        "a round erases in all buckets, so '" + query + "' is not valid");
            }
            antiEntropy.eraseNow();
            return Uni.createFrom().item(Reply.json(202, statusFor(http)));
        });
    }

    private ErasureStatus statusFor(RoutingContext http) {
        Client client = Client.of(http);
        return client == null || client.maySeeTrafficOf(null)
                ? antiEntropy.erasure()
                : antiEntropy.erasure().withoutBuckets();
    }
}
