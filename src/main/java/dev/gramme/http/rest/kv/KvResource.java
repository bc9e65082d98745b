package dev.gramme.http.rest.kv;

import dev.gramme.http.BodyMemory;
import dev.gramme.http.ForwardedPrefix;
import dev.gramme.http.HeaderNames;
import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.KeyPath;
import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestBody;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.RestLimits;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.rest.RequestContext;
import dev.gramme.http.rest.listing.KeyListings;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;

/**
 * The core of the REST API, {@code /v1/kv}: reads, writes and deletes values, renews their expiry, and lists or deletes
 * many of them. {@code BUCKET/KEY} names a key's value, {@code BUCKET/KEY/SORT} one of the key's records, and
 * {@code BUCKET/KEY/} a range of its records.
 *
 * <p>The methods only dispatch, to {@link KvReads}, {@link KvWrites}, {@link DocumentWrites}, {@link KeyListings} and
 * {@link BulkDeleteRequests}. They take the bucket and the key from {@link KeyPathFilter} and not from path parameters,
 * because a key may hold any bytes.
 */
@Path("/v1/kv/{bucket}")
@Produces(MediaType.WILDCARD)
public class KvResource {
    private static final String RECORD = "{key}/{sort}";

    private final RequestRunner requestRunner;
    private final RequestCoordinator coordinator;
    private final Buckets buckets;
    private final KvReads reads;
    private final KvWrites writes;
    private final DocumentWrites documents;
    private final KeyListings listings;
    private final BulkDeleteRequests bulkDeletes;
    private final IdempotencyKeys idempotencyKeys;
    private final RestLimits limits;

    public KvResource(
            RequestRunner requestRunner,
            RequestCoordinator coordinator,
            Buckets buckets,
            KvReads reads,
            KvWrites writes,
            DocumentWrites documents,
            KeyListings listings,
            BulkDeleteRequests bulkDeletes,
            IdempotencyKeys idempotencyKeys,
            RestLimits limits) {
        this.requestRunner = requestRunner;
        this.coordinator = coordinator;
        this.buckets = buckets;
        this.reads = reads;
        this.writes = writes;
        this.documents = documents;
        this.listings = listings;
        this.bulkDeletes = bulkDeletes;
        this.idempotencyKeys = idempotencyKeys;
        this.limits = limits;
    }

    @GET
    public Uni<Reply> list(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.LIST, http, () -> listings.list(http));
    }

    /** Begins to delete many keys. */
    @DELETE
    public Uni<Reply> deleteMany(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.BULK_DELETE, http, () -> bulkDeletes.begin(http));
    }

    /**
     * Reads a value. For {@code HEAD}, the framework leaves the body out. The framework also routes {@code KEY/} here,
     * which lists the key's records.
     */
    @GET
    @Path("{key}")
    public Uni<Reply> get(@Context RoutingContext http) {
        KeyPath path = KeyPathFilter.find(http);
        if (path != null && path.isRange()) {
            return list(http);
        }
        boolean head = http.request().method() == HttpMethod.HEAD;
        return requestRunner.run(
                head ? MeasuredOperation.HEAD : MeasuredOperation.GET,
                http,
                () -> reads.get(request(http), BodyMemory.of(http).forReads()));
    }

    /** Changes parts of a document, or renews the expiry of any value. */
    @PATCH
    @Path("{key}")
    public Uni<Reply> patch(@Context RoutingContext http) {
        boolean isChange = RequestBody.isSent(http.request());
        return requestRunner.run(isChange ? MeasuredOperation.PATCH : MeasuredOperation.RENEW, http, () -> {
            KvRequest request = request(http);
            return isChange && documents.canPatch(request.key())
                    ? documents.patch(request, context(http), () -> value(http))
                    : writes.renew(http, request, context(http));
        });
    }

    @PUT
    @Path("{key}")
    public Uni<Reply> put(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.PUT, http, () -> {
            KvRequest request = request(http);
            Bytes idempotencyKey = idempotencyKeys.of(http.request().getHeader(HeaderNames.IDEMPOTENCY_KEY));
            return writes.put(request, context(http), idempotencyKey, () -> value(http), KvWrites.noContent());
        });
    }

    @DELETE
    @Path("{key}")
    public Uni<Reply> delete(@Context RoutingContext http) {
        KeyPath path = KeyPathFilter.find(http);
        return path != null && path.isRange()
                ? deleteMany(http)
                : requestRunner.run(MeasuredOperation.DELETE, http, () -> writes.delete(request(http), context(http)));
    }

    @GET
    @Path(RECORD)
    public Uni<Reply> getRecord(@Context RoutingContext http) {
        return get(http);
    }

    @PATCH
    @Path(RECORD)
    public Uni<Reply> patchRecord(@Context RoutingContext http) {
        return patch(http);
    }

    @PUT
    @Path(RECORD)
    public Uni<Reply> putRecord(@Context RoutingContext http) {
        return put(http);
    }

    @DELETE
    @Path(RECORD)
    public Uni<Reply> deleteRecord(@Context RoutingContext http) {
        return delete(http);
    }

    /**
     * Writes a value under a new key, which the node derives from the idempotency key and names in {@code Location}.
     */
    @POST
    public Uni<Reply> post(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.POST, http, () -> {
            String bucket = KeyPathFilter.of(http).bucket();
            Bytes idempotencyKey = idempotencyKeys.of(http.request().getHeader(HeaderNames.IDEMPOTENCY_KEY));
            String name = IdempotencyKeys.nameFor(bucket, idempotencyKey);
            Reply created = Reply.of(201, Reply.Ending.OK)
                    .header("Location", ForwardedPrefix.before(KeyPath.KV + bucket + '/' + name, http));
            return writes.put(
                    KvRequest.of(http, Key.of(bucket, name)),
                    context(http),
                    idempotencyKey,
                    () -> value(http),
                    created);
        });
    }

    private RequestContext context(RoutingContext http) {
        return RequestContext.ofOneKey(coordinator, BodyMemory.of(http));
    }

    private KvRequest request(RoutingContext http) {
        return KvRequest.of(http, KeyPathFilter.of(http).key(buckets));
    }

    /** Reads the value to write. */
    private Uni<Bytes> value(RoutingContext http) {
        return RequestBody.read(http, limits.valueBytes(), limits.bodyMillis(), ProblemKind.VALUE_TOO_LARGE);
    }
}
