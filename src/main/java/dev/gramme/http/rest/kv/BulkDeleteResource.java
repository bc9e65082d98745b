package dev.gramme.http.rest.kv;

import dev.gramme.http.KeyPath;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;

/**
 * Shows and cancels background deletes, under {@code /v1/deletes/BUCKET}. A background delete removes many keys, such
 * as all with a prefix, and goes on after its request was answered. The route that begins one belongs to
 * {@link KvResource}, and {@link BulkDeleteRequests} does the work for both.
 */
@Path(BulkDeleteRequests.PATH + "{bucket}")
@Produces(MediaType.WILDCARD)
public class BulkDeleteResource {
    private final RequestRunner requestRunner;
    private final BulkDeleteRequests requests;

    public BulkDeleteResource(RequestRunner requestRunner, BulkDeleteRequests requests) {
        this.requestRunner = requestRunner;
        this.requests = requests;
    }

    @GET
    public Uni<Reply> list(@PathParam("bucket") String bucket, @Context RoutingContext http) {
        return requestRunner.run(
                MeasuredOperation.BULK_DELETE, http, () -> requests.findAll(http, KeyPath.checkBucketName(bucket)));
    }

    @GET
    @Path("{id}")
    public Uni<Reply> progress(
            @PathParam("bucket") String bucket, @PathParam("id") String id, @Context RoutingContext http) {
        return requestRunner.run(
                MeasuredOperation.BULK_DELETE, http, () -> requests.find(http, KeyPath.checkBucketName(bucket), id));
    }

    @DELETE
    @Path("{id}")
    public Uni<Reply> cancel(
            @PathParam("bucket") String bucket, @PathParam("id") String id, @Context RoutingContext http) {
        return requestRunner.run(
                MeasuredOperation.BULK_DELETE, http, () -> requests.cancel(http, KeyPath.checkBucketName(bucket), id));
    }
}
