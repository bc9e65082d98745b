package dev.gramme.http.rest.bucket;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.Bucket;
import dev.gramme.http.AdminBody;
import dev.gramme.http.KeyPath;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.RestLimits;
import dev.gramme.http.catalogue.TableChanges;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.rest.JsonBody;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Buckets;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Lists the buckets, reads and sets the properties of each, and drops them. Buckets are not created: a bucket without
 * properties of its own has the defaults.
 *
 * <p>A PUT names only the properties to change. Most changes are stored at this node and then spread to the others.
 * Making a bucket strong, dropping it or beginning a change stream needs nearly all members ({@link StrongBuckets}),
 * and the bucket that stores a DynamoDB table has rules of its own ({@link #setOfTable}).
 */
@Path("/v1/buckets")
@Produces(MediaType.WILDCARD)
public class BucketResource {
    private static final int MAX_BODY_BYTES = 64 * 1024;

    private final Buckets buckets;
    private final BucketJson bucketJson;
    private final AccessKeys accessKeys;
    private final StrongBuckets strongBuckets;
    private final BucketListings listings;
    private final RequestRunner requestRunner;
    private final RestLimits limits;

    public BucketResource(
            Buckets buckets,
            AccessKeys accessKeys,
            StrongBuckets strongBuckets,
            BucketListings listings,
            RequestRunner requestRunner,
            RestLimits limits) {
        this.buckets = buckets;
        this.bucketJson = new BucketJson(buckets);
        this.accessKeys = accessKeys;
        this.strongBuckets = strongBuckets;
        this.listings = listings;
        this.requestRunner = requestRunner;
        this.limits = limits;
    }

    @GET
    public Uni<Reply> list(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.LIST_BUCKETS, http, () -> listings.list(http));
    }

    @GET
    @Path("{bucket}")
    public Uni<Reply> get(@PathParam("bucket") String bucket, @Context RoutingContext http) {
        return requestRunner.show(
                MeasuredOperation.BUCKET_GET,
                http,
                () -> bucketJson.show(buckets.properties(KeyPath.checkBucketName(bucket))));
    }

    @PUT
    @Path("{bucket}")
    public Uni<Reply> put(@PathParam("bucket") String bucket, @Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.BUCKET_PUT, http, () -> {
            BucketProperties current = buckets.properties(KeyPath.checkBucketName(bucket));
            JsonBody.checkType(http.request().getHeader(HttpHeaders.CONTENT_TYPE));
            return AdminBody.readAndLog(http, MAX_BODY_BYTES, limits)
                    .chain(body -> set(current, JsonBody.parse(body)))
                    .map(set -> Reply.json(200, bucketJson.show(set, BucketJson.droppedIndexes(current, set))))
                    .onFailure(IllegalArgumentException.class)
                    .transform(failure -> JsonBody.invalid(String.valueOf(failure.getMessage())));
        });
    }

    @DELETE
    @Path("{bucket}")
    public Uni<Reply> drop(@PathParam("bucket") String bucket, @Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.BUCKET_DROP, http, () -> {
            KeyPath.checkBucketName(bucket);
            // A client that passes a prefix, say, must not lose the whole bucket.
            if (http.request().query() instanceof String query && !query.isEmpty()) {
                throw ProblemKind.BAD_PARAMETER.exception(
                        "a bucket is dropped as a whole: to delete some keys, use DELETE /v1/kv/" + bucket);
            }
            return strongBuckets
                    .drop(bucket)
                    .map(dropped -> Reply.json(202, bucketJson.show(dropped)))
                    .onFailure(IllegalArgumentException.class)
                    .transform(failure -> ProblemKind.BUCKET_REFUSED.exception(String.valueOf(failure.getMessage())));
        });
    }

    private Uni<BucketProperties> set(BucketProperties current, ObjectNode change) {
        // N can't be set here, so a body that has it is probably an earlier answer that the client sends back. Its R
        // and W should then not be pinned if they merely show the defaults.
        if (change.has("n")) {
            bucketJson.dropRepeatedDefaults(current, change);
        }
        BucketProperties wanted = bucketJson.changed(current, change);
        // The properties that the request sets explicitly, even if to their present values.
        Set<BucketProperty<?>> named = BucketJson.named(change);
        if (TableBuckets.isReserved(current.bucket())) {
            return setOfTable(current, wanted, change, named);
        }
        if (!Objects.equals(wanted.table(), current.table())) {
            throw JsonBody.invalid("only the bucket of a table has the property table: use CreateTable");
        }
        boolean becomesStrong = wanted.policy() == ConflictPolicy.STRONG && current.policy() != wanted.policy();
        if (becomesStrong) {
            named.addAll(List.of(BucketProperty.POLICY, BucketProperty.R, BucketProperty.W));
        }
        boolean beginsStream = wanted.stream() instanceof ChangeStream stream && !stream.isLike(current.stream());
        if (beginsStream
                && wanted.stream() instanceof ChangeStream asked
                && asked.isHistory()
                && limits.valueBytes() > UnsentChanges.MAX_BYTES) {
            throw JsonBody.invalid("a history needs values of at most 4 MiB: lower --limits-value-bytes");
        }
        Uni<BucketProperties> stored;
        if (becomesStrong) {
            stored = strongBuckets.makeStrong(wanted, named);
        } else if (beginsStream) {
            stored = strongBuckets.beginStream(wanted, named);
        } else {
            stored = buckets.set(wanted, named);
        }
        // After a change of sort keys or indexes, tells the other members before answering, because the client's next
        // request may use them at another member.
        return stored.call(set ->
                set.hasRecords() != current.hasRecords() || !set.indexes().equals(current.indexes())
                        ? strongBuckets.announceToMembers()
                        : Uni.createFrom().voidItem());
    }

    /**
     * Handles a PUT for the bucket of a DynamoDB table, whose properties follow from the table's definition. Only three
     * kinds of request are allowed: one that restores the table from a backup, one that repeats the present properties,
     * and one that enables sort keys ({@code records}) in a bucket without a table, which a backup needs for the items
     * of a deleted table.
     */
    private Uni<BucketProperties> setOfTable(
            BucketProperties current, BucketProperties wanted, ObjectNode change, Set<BucketProperty<?>> named) {
        String bucket = current.bucket();
        if (change.hasNonNull("table") && (current.table() == null || current.isRetired())) {
            return restoreTable(bucket, change.path("table").asText());
        }
        Bucket shown = bucketJson.show(current);
        boolean repeatsQuorums = change.path("r").asInt(shown.r()) == shown.r()
                && change.path("w").asInt(shown.w()) == shown.w();
        if (bucketJson.show(wanted).equals(shown) && (repeatsQuorums || current.policy() == ConflictPolicy.STRONG)) {
            return Uni.createFrom().item(current);
        }
        if (current.table() == null && named.isEmpty() && wanted.policy() == current.policy()) {
            return buckets.set(wanted, named).call(strongBuckets::announceToMembers);
        }
        throw ProblemKind.BUCKET_REFUSED.failed(
                "the bucket " + bucket + " belongs to a table, which decides its properties",
                "Change the table through DynamoDB's API, for example with UpdateTable or UpdateTimeToLive.");
    }

    private Uni<BucketProperties> restoreTable(String bucket, String definition) {
        Table table = Table.parse(bucket, definition);
        if (table == null || !TableBuckets.fits(bucket, table)) {
            throw JsonBody.invalid("table must be the definition that a backup has for the bucket " + bucket);
        }
        return TableChanges.restore(buckets, accessKeys, bucket, table).map(agreed -> buckets.properties(bucket));
    }
}
