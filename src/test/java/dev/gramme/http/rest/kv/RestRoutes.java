package dev.gramme.http.rest.kv;

import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.ProblemReply;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.RestLimits;
import dev.gramme.http.rest.RequestContext;
import dev.gramme.http.rest.bucket.BucketListings;
import dev.gramme.http.rest.bucket.BucketResource;
import dev.gramme.http.rest.bucket.StrongBuckets;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.InProcessNode;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Handler;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.HexFormat;
import java.util.function.Function;

/** Serves the production code behind some REST routes at a node, without Quarkus. */
public final class RestRoutes {
    /** The key and the sort key are hexadecimal. */
    private static final String ITEM = "/v1/kv/:bucket/:key/:sort";

    private RestRoutes() {}

    public static void add(Router router, InProcessNode node, RestLimits limits, RequestRunner runner) {
        StrongBuckets strong = new StrongBuckets(node.buckets(), node.coordinator(), node.accessKeys(), node.changes());
        BucketResource buckets = new BucketResource(
                node.buckets(),
                node.accessKeys(),
                strong,
                new BucketListings(node.coordinator(), node.ring(), node.buckets()),
                runner,
                limits);
        router.get("/v1/buckets").handler(answer(buckets::list));
        router.get("/v1/buckets/:bucket").handler(answer(http -> buckets.get(http.pathParam("bucket"), http)));
        router.put("/v1/buckets/:bucket").handler(answer(http -> buckets.put(http.pathParam("bucket"), http)));

        RequestContext context = RequestContext.ofOneKey(node.coordinator(), Reservation.UNCOUNTED);
        IdempotencyKeys ids = new IdempotencyKeys();
        DocumentWrites documents = new DocumentWrites(node.buckets(), node.contexts(), limits, ids);
        KvWrites writes = new KvWrites(node.buckets(), node.contexts(), limits, ids, documents);
        Function<RoutingContext, KvRequest> request = http -> new KvRequest(
                keyOf(http, node),
                http.request().headers(),
                null,
                null,
                http.request().uri(),
                true,
                0);
        router.put(ITEM)
                .handler(answer(http -> writes.put(
                        request.apply(http), context, ids.of(null), () -> body(http), KvWrites.noContent())));
        router.patch(ITEM)
                .handler(answer(http -> http.request().getHeader("Content-Type") == null
                        ? writes.renew(http, request.apply(http), context)
                        : documents.patch(request.apply(http), context, () -> body(http))));
        router.delete(ITEM).handler(answer(http -> writes.delete(request.apply(http), context)));
    }

    /** Returns the path by which these routes know a key. */
    public static String pathOf(Key key) {
        return "/v1/kv/" + key.bucket() + "/x"
                + HexFormat.of().formatHex(key.fullName().key().array()) + "/x"
                + HexFormat.of().formatHex(key.fullName().sort().array());
    }

    private static Key keyOf(RoutingContext http, InProcessNode node) {
        Function<String, Bytes> part =
                name -> Bytes.of(HexFormat.of().parseHex(http.pathParam(name).substring(1)));
        return Key.of(
                http.pathParam("bucket"),
                new FullName(part.apply("key"), part.apply("sort")),
                node.buckets().partitions());
    }

    private static Uni<Bytes> body(RoutingContext http) {
        return Uni.createFrom()
                .completionStage(http.request().resume().body().toCompletionStage())
                .map(body -> Bytes.of(body.getBytes()));
    }

    private static Handler<RoutingContext> answer(Function<RoutingContext, Uni<Reply>> work) {
        return http -> Uni.createFrom()
                .deferred(() -> work.apply(http))
                .onFailure()
                .recoverWithItem(
                        failure -> ProblemReply.of(failure, http.request().uri()))
                .subscribe()
                .with(reply -> reply.writeTo(http.response()));
    }
}
