package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.Scrub;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Problem;
import dev.gramme.http.ProblemKind;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.metrics.ScrubStatistics;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;

/** Shows what the scrub of this node's disk found, and starts a scrub on demand. */
@Path(ScrubResource.PATH)
@Produces(MediaType.WILDCARD)
public class ScrubResource {
    public static final String PATH = "/v1/cluster/scrub";

    private final LocalNode node;
    private final AntiEntropy antiEntropy;
    private final RequestRunner requestRunner;

    public ScrubResource(LocalNode node, AntiEntropy antiEntropy, RequestRunner requestRunner) {
        this.node = node;
        this.antiEntropy = antiEntropy;
        this.requestRunner = requestRunner;
    }

    @GET
    public Uni<Reply> progress(@Context RoutingContext http) {
        return requestRunner.run(
                MeasuredOperation.CLUSTER,
                http,
                () -> Uni.createFrom().item(() -> Reply.json(200, json(antiEntropy.scrub()))));
    }

    @POST
    public Uni<Reply> start(@Context RoutingContext http) {
        return change(http, 202, antiEntropy::scrubNow);
    }

    @DELETE
    public Uni<Reply> cancel(@Context RoutingContext http) {
        return change(http, 200, antiEntropy::cancelScrub);
    }

    private Uni<Reply> change(RoutingContext http, int status, Runnable change) {
        return requestRunner.run(MeasuredOperation.CLUSTER_CHANGE, http, () -> {
            String query = http.request().query();
            if (query != null && !query.isEmpty()) {
                throw Problem.of(
                                ProblemKind.BAD_PARAMETER, "a scrub has no parameters, so '" + query + "' is not valid")
                        .withOutcome(Problem.FAILED)
                        .toException();
            }
            change.run();
            return Uni.createFrom().item(Reply.json(status, json(antiEntropy.scrub())));
        });
    }

    private Scrub json(ScrubStatistics scrub) {
        return new Scrub(
                node.id().name(),
                scrub.partsLeft(),
                scrub.of(),
                scrub.records(),
                scrub.bytes(),
                scrub.findingCount(),
                time(scrub.completeMillis()),
                scrub.lastFindings().stream().map(ScrubResource::json).toList());
    }

    private static Scrub.Finding json(ScrubStatistics.Finding found) {
        return new Scrub.Finding(
                found.file(),
                found.offset() < 0 ? null : found.offset(),
                found.description(),
                time(found.foundMillis()));
    }

    private static String time(long millis) {
        return millis == 0 ? "never" : Instant.ofEpochMilli(millis).toString();
    }
}
