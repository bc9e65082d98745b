package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.Losses;
import dev.gramme.api.cluster.RepairSums;
import dev.gramme.api.cluster.Repairs;
import dev.gramme.http.KeyPath;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.protocol.core.report.ExchangeReport;
import dev.gramme.protocol.core.report.ExchangeStatus;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.metrics.ExchangeStatistics;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Shows and starts repairs and scrubs of this node's data, and shows the losses that neither can repair.
 *
 * <p>A <i>repair</i> is the Dynamo paper's anti-entropy. Its report also covers purges.
 */
@Path("/v1/cluster")
@Produces(MediaType.WILDCARD)
public class AntiEntropyResource {

    private static final String BUCKET = "bucket=";

    private final LocalNode node;
    private final AntiEntropy antiEntropy;
    private final RequestRunner requestRunner;

    public AntiEntropyResource(LocalNode node, AntiEntropy antiEntropy, RequestRunner requestRunner) {
        this.node = node;
        this.antiEntropy = antiEntropy;
        this.requestRunner = requestRunner;
    }

    @GET
    @Path("repair")
    public Uni<Reply> repairs(@Context RoutingContext http) {
        return requestRunner.show(MeasuredOperation.CLUSTER, http, () -> {
            List<Repairs.Exchange> last = antiEntropy.repairs().last().stream()
                    .map(AntiEntropyResource::exchange)
                    .toList();
            return new Repairs(sums(), last, PurgeJson.all(antiEntropy.purges()));
        });
    }

    @POST
    @Path("repair")
    public Uni<Reply> repairNow(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.CLUSTER_CHANGE, http, () -> {
            String bucket = bucket(http.request().query());
            antiEntropy.repairNow(bucket);
            return Uni.createFrom().item(Reply.json(202, sums()));
        });
    }

    /** Refuses unknown parameters. If they were ignored, a mistyped {@code bucket} would repair all buckets. */
    private static @Nullable String bucket(@Nullable String query) {
        if (query == null || query.isEmpty()) {
            return null;
        }
        if (!query.startsWith(BUCKET) || query.indexOf('&') >= 0) {
            throw ProblemKind.BAD_PARAMETER.failed(
                    "the only parameter of a repair is one bucket (?bucket=NAME), not '" + query + "'");
        }
        return KeyPath.decodeBucketName(query.substring(BUCKET.length()));
    }

    private RepairSums sums() {
        ExchangeStatistics.Sum sum = antiEntropy.repairs().sum();
        Map<String, Long> outcomes = new LinkedHashMap<>();
        for (ExchangeStatus status : ExchangeStatus.values()) {
            outcomes.put(name(status), sum.outcomes().getOrDefault(status, 0L));
        }
        return new RepairSums(
                node.id().name(),
                sum.left(),
                outcomes,
                sum.compared(),
                sum.repairedHere(),
                sum.repairedThere(),
                sum.bytes());
    }

    private static Repairs.Exchange exchange(ExchangeReport report) {
        return new Repairs.Exchange(
                report.partition(),
                report.peer().name(),
                report.bucket(),
                Instant.ofEpochMilli(report.endedMillis()).toString(),
                TimeUnit.NANOSECONDS.toMillis(report.tookNanos()),
                name(report.status()),
                report.compared(),
                report.repairedHere(),
                report.repairedThere(),
                report.bytes());
    }

    private static String name(ExchangeStatus status) {
        return status.name().toLowerCase(Locale.ROOT);
    }

    @GET
    @Path("scrub")
    public Uni<Reply> scrub(@Context RoutingContext http) {
        return requestRunner.show(MeasuredOperation.CLUSTER, http, antiEntropy::scrub);
    }

    @POST
    @Path("scrub")
    public Uni<Reply> scrubNow(@Context RoutingContext http) {
        return changeScrub(http, 202, antiEntropy::scrubNow);
    }

    @DELETE
    @Path("scrub")
    public Uni<Reply> cancelScrub(@Context RoutingContext http) {
        return changeScrub(http, 200, antiEntropy::cancelScrub);
    }

    private Uni<Reply> changeScrub(RoutingContext http, int status, Runnable change) {
        return requestRunner.run(MeasuredOperation.CLUSTER_CHANGE, http, () -> {
            String query = http.request().query();
            if (query != null && !query.isEmpty()) {
                throw ProblemKind.BAD_PARAMETER.failed("a scrub has no parameters, so '" + query + "' is not valid");
            }
            change.run();
            return Uni.createFrom().item(Reply.json(status, antiEntropy.scrub()));
        });
    }

    @GET
    @Path("losses")
    public Uni<Reply> losses(@Context RoutingContext http) {
        return requestRunner.show(MeasuredOperation.CLUSTER, http, () -> new Losses(antiEntropy.lostPartitions()));
    }

    @DELETE
    @Path("losses")
    public Uni<Reply> acceptLosses(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.CLUSTER_CHANGE, http, () -> {
            String query = http.request().query();
            if (query != null && !query.isEmpty()) {
                throw ProblemKind.BAD_PARAMETER.failed(
                        "all losses of a node are accepted together, so '" + query + "' is not valid");
            }
            return Uni.createFrom()
                    .completionStage(http.vertx()
                            .executeBlocking(antiEntropy::acceptLoss, false)
                            .toCompletionStage())
                    .map(accepted -> Reply.json(200, new Losses(accepted)));
        });
    }
}
