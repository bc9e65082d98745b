package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.Repairs;
import dev.gramme.http.KeyPath;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Problem;
import dev.gramme.http.ProblemKind;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.LocalNode;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import org.jspecify.annotations.Nullable;

/** Shows the progress of anti-entropy on this node, and starts a repair on demand. */
@Path("/v1/cluster/repair")
@Produces(MediaType.WILDCARD)
public class RepairResource {

    private static final String BUCKET = "bucket=";

    private final LocalNode node;
    private final AntiEntropy antiEntropy;
    private final RequestRunner requestRunner;

    public RepairResource(LocalNode node, AntiEntropy antiEntropy, RequestRunner requestRunner) {
        this.node = node;
        this.antiEntropy = antiEntropy;
        this.requestRunner = requestRunner;
    }

    @GET
    public Uni<Reply> progress(@Context RoutingContext http) {
        return requestRunner.run(
                MeasuredOperation.CLUSTER,
                http,
                () -> Uni.createFrom()
                        .item(() -> Reply.json(
                                200,
                                new Repairs(
                                        RepairJson.sum(node.id(), antiEntropy.repairs()),
                                        RepairJson.last(antiEntropy.repairs()),
                                        PurgeJson.all(antiEntropy.purges())))));
    }

    @POST
    public Uni<Reply> start(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.CLUSTER_CHANGE, http, () -> {
            String bucket = bucket(http.request().query());
            antiEntropy.repairNow(bucket);
            return Uni.createFrom().item(Reply.json(202, RepairJson.sum(node.id(), antiEntropy.repairs())));
        });
    }

    /** Refuses unknown parameters. If they were ignored, a mistyped {@code bucket} would repair all buckets. */
    private static @Nullable String bucket(@Nullable String query) {
        if (query == null || query.isEmpty()) {
            return null;
        }
        if (!query.startsWith(BUCKET) || query.indexOf('&') >= 0) {
            throw Problem.of(
                            ProblemKind.BAD_PARAMETER,
                            "the only parameter of a repair is one bucket (?bucket=NAME), not '" + query + "'")
                    .withOutcome(Problem.FAILED)
                    .toException();
        }
        return KeyPath.decodeBucketName(query.substring(BUCKET.length()));
    }
}
