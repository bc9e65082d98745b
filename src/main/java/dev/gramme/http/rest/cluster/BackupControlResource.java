package dev.gramme.http.rest.cluster;

import dev.gramme.api.backup.SnapshotState;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.rest.RequestOptionsParser;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.backup.snapshot.SnapshotStep;
import dev.gramme.runtime.beans.Backups;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The two requests of {@code gramme backup} that change a node's state. The data itself is read through
 * {@link BackupResource}.
 *
 * <ul>
 *   <li>{@code snapshots/ID?step=STEP} carries out one step of a snapshot. A backup reads partitions at different
 *       times, and could catch half of a transaction. So it briefly holds new transactions back and fixes a moment,
 *       after which the nodes save the state of a strong key before they change it. The command drives these steps in
 *       the order of {@link SnapshotStep}. An answer names the {@code obstacle} if the step has not succeeded.
 *   <li>{@code reports?overdueAfter=SECONDS} records that a backup has completed, and when the next one counts as
 *       overdue.
 * </ul>
 */
@Path("/v1/backups")
@Produces(MediaType.WILDCARD)
public class BackupControlResource {
    private final Backups backups;
    private final RequestRunner requestRunner;

    public BackupControlResource(Backups backups, RequestRunner requestRunner) {
        this.backups = backups;
        this.requestRunner = requestRunner;
    }

    @POST
    @Path("snapshots/{id}")
    public Uni<Reply> snapshot(@PathParam("id") String id, @Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.BACKUP, http, () -> {
            String name = onlyParameter(http, "step");
            SnapshotStep step = Stream.of(SnapshotStep.values())
                    .filter(each -> each.text().equals(name))
                    .findFirst()
                    .orElseThrow(() -> ProblemKind.BAD_PARAMETER.exception(
                            "step must be hold, watch, cut, confirm, keep or end, not '" + name + "'"));
            if (!id.matches("[0-9a-f]{16}")) {
                throw ProblemKind.BAD_PARAMETER.exception("the id of a snapshot must be 16 hexadecimal digits");
            }
            return backups.snapshot(Long.parseUnsignedLong(id, 16), step)
                    .map(reply -> Reply.json(
                            200,
                            new SnapshotState(
                                    Rejection.toText(reply.obstacle()), reply.ringVersion(), reply.majority())));
        });
    }

    @POST
    @Path("reports")
    public Uni<Reply> report(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.BACKUP, http, () -> {
            BackupResource.refuseUnknown(http.queryParams(), List.of("overdueAfter", "failed"));
            int seconds = RequestOptionsParser.number(
                    "overdueAfter",
                    Objects.requireNonNullElse(http.queryParams().get("overdueAfter"), ""),
                    1,
                    Integer.MAX_VALUE);
            boolean hasFailed = RestoreResource.flag(http, "failed");
            return backups.ended(!hasFailed, seconds).map(last -> Reply.json(200, last));
        });
    }

    private static String onlyParameter(RoutingContext http, String name) {
        BackupResource.refuseUnknown(http.queryParams(), List.of(name));
        return Objects.requireNonNullElse(http.queryParams().get(name), "");
    }
}
