package dev.gramme.http;

import dev.gramme.http.access.AccessFilter;
import dev.gramme.http.access.IdentityProvider;
import dev.gramme.http.listing.IndexBuilds;
import dev.gramme.http.rest.batch.BatchResource;
import dev.gramme.http.rest.batch.TransactionResource;
import dev.gramme.http.rest.bucket.BucketListings;
import dev.gramme.http.rest.bucket.BucketResource;
import dev.gramme.http.rest.bucket.StrongBuckets;
import dev.gramme.http.rest.changes.ChangesResource;
import dev.gramme.http.rest.cluster.BackupControlResource;
import dev.gramme.http.rest.cluster.BackupResource;
import dev.gramme.http.rest.cluster.ClientRingResource;
import dev.gramme.http.rest.cluster.ClusterResource;
import dev.gramme.http.rest.cluster.RestoreResource;
import dev.gramme.http.rest.cluster.TopResource;
import dev.gramme.http.rest.kv.BulkDeleteRequests;
import dev.gramme.http.rest.kv.BulkDeleteResource;
import dev.gramme.http.rest.kv.DocumentWrites;
import dev.gramme.http.rest.kv.ExplainResource;
import dev.gramme.http.rest.kv.KvReads;
import dev.gramme.http.rest.kv.KvResource;
import dev.gramme.http.rest.kv.KvWrites;
import dev.gramme.http.rest.listing.KeyListings;
import dev.gramme.runtime.InProcessNode;
import dev.gramme.runtime.ServingNode;
import dev.gramme.runtime.beans.BulkDeletes;
import dev.gramme.runtime.settings.NodeConfig;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves values, batches, listings, backups and bucket properties from a real node in this JVM, without Quarkus. */
public final class RestServer implements AutoCloseable {
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final InProcessNode node;
    private final String address;

    /** Stands for the access filter: the sender of all requests, or null in a cluster without access keys. */
    public volatile @Nullable Client client;

    public RestServer(Path directory) {
        this(directory, Map.of());
    }

    /** @param flags of {@code gramme server}, named as settings */
    public RestServer(Path directory, Map<String, String> flags) {
        Router router = Router.router(vertx);
        address = "127.0.0.1:"
                + vertx.createHttpServer()
                        .requestHandler(router)
                        .listen(0, "127.0.0.1")
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join()
                        .actualPort();
        NodeConfig config = InProcessNode.alone(directory, flags);
        node = new InProcessNode(config, address, vertx, meters);
        node.awaitReady();
        addRoutes(router, config);
    }

    private void addRoutes(Router router, NodeConfig config) {
        AuditLog audit = new AuditLog();
        RequestRunner runner = new RequestRunner(meters, audit, new BodyMemory(256 << 20));
        router.route().handler(http -> {
            Optional.ofNullable(client).ifPresent(sender -> sender.sent(http));
            http.next();
        });
        addDataRoutes(router, config, node, node.bulkDeletes(), runner, audit);
        router.get("/v1/cluster/top").handler(answer(new TopResource(node.traffic(), runner)::top));
        addBackupRoutes(router, runner, new RestLimits(config, node.ring()));
    }

    /** Connects the beans as CDI does in a server. */
    public static void addDataRoutes(
            Router router,
            NodeConfig config,
            ServingNode node,
            @Nullable BulkDeletes bulkDeletes,
            RequestRunner runner,
            AuditLog audit) {
        RestLimits limits = new RestLimits(config, node.ring());
        IdempotencyKeys ids = new IdempotencyKeys();
        var coordinator = node.coordinator();
        var buckets = node.buckets();
        KvReads reads = new KvReads(coordinator, buckets, node.contexts());
        DocumentWrites documents = new DocumentWrites(buckets, node.contexts(), limits, ids);
        KvWrites writes = new KvWrites(buckets, node.contexts(), limits, ids, documents);
        KeyListings listings =
                new KeyListings(coordinator, buckets, new IndexBuilds(coordinator, buckets), node.contexts(), limits);
        var deletes = new BulkDeleteRequests(bulkDeletes, buckets, node.ring(), ids, limits, audit);
        var deleteResource = new BulkDeleteResource(runner, deletes);
        KvResource kv =
                new KvResource(runner, coordinator, buckets, reads, writes, documents, listings, deletes, ids, limits);
        BatchResource batch = new BatchResource(runner, reads, writes, coordinator, ids, limits, buckets, audit);
        StrongBuckets strong = new StrongBuckets(buckets, coordinator, node.accessKeys(), node.changes());
        BucketResource bucket = new BucketResource(
                buckets,
                node.accessKeys(),
                strong,
                new BucketListings(coordinator, node.ring(), buckets),
                runner,
                limits);

        Filters filters = new Filters();
        new KeyPathFilter(limits).registerFilter(filters);
        router.route().handler(filters.getFilters().getFirst().getHandler());
        router.get("/v1/buckets").handler(answer(bucket::list));
        router.get("/v1/buckets/:bucket").handler(answer(http -> bucket.get(http.pathParam("bucket"), http)));
        router.put("/v1/buckets/:bucket").handler(answer(http -> bucket.put(http.pathParam("bucket"), http)));
        AccessFilter access = new AccessFilter(node.accessKeys(), new IdentityProvider(config), null, audit);
        ChangesResource changes = new ChangesResource(node.changes(), buckets, listings, access, runner);
        router.get("/v1/changes/:bucket").handler(answer(http -> changes.read(http.pathParam("bucket"), http)));
        router.get("/v1/deletes/:bucket/:id")
                .handler(answer(http -> deleteResource.progress(http.pathParam("bucket"), http.pathParam("id"), http)));
        router.post("/v1/batch").handler(answer(batch::run));
        var transactions = new TransactionResource(runner, node.transactions(), ids, limits, buckets, node.contexts());
        router.post("/v1/transactions").handler(answer(transactions::run));
        router.get("/v1/explain/*").handler(answer(new ExplainResource(coordinator, runner, buckets)::explain));
        router.get("/v1/kv/:bucket").handler(answer(kv::list));
        router.get("/v1/kv/*").handler(answer(kv::get));
        router.put("/v1/kv/*").handler(answer(kv::put));
        router.delete("/v1/kv/:bucket").handler(answer(kv::deleteMany));
        router.patch("/v1/kv/*").handler(answer(kv::patch));
        router.delete("/v1/kv/*").handler(answer(kv::delete));
    }

    private void addBackupRoutes(Router router, RequestRunner runner, RestLimits limits) {
        var cluster = new ClusterResource(node, node.ring(), node.antiEntropy(), null, runner);
        var backup = new BackupResource(node, node.ring(), node.buckets(), node.backups(), runner, limits);
        var control = new BackupControlResource(node.backups(), runner);
        var restore = new RestoreResource(node.backups(), node.buckets(), runner, limits);
        var ring = new ClientRingResource(node, node.ring(), node.buckets(), runner);
        router.get("/v1/ring").handler(answer(ring::clientRing));
        router.get("/v1/ring/node").handler(answer(ring::nodeRun));
        router.get("/v1/cluster/members").handler(answer(cluster::members));
        router.get("/v1/cluster/ring").handler(answer(cluster::ring));
        router.get("/v1/backup").handler(answer(backup::overview));
        router.get("/v1/backup/catalogue").handler(answer(backup::catalogue));
        router.get("/v1/backup/pages").handler(answer(backup::pages));
        router.get("/v1/backup/:partition").handler(answer(http -> backup.page(http.pathParam("partition"), http)));
        router.post("/v1/backups/snapshots/:id").handler(answer(http -> control.snapshot(http.pathParam("id"), http)));
        router.post("/v1/backups/reports").handler(answer(control::report));
        router.post("/v1/restore").handler(answer(restore::restore));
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

    /** Returns the value of one of the node's counters. */
    public double count(String name) {
        return meters.get(name).functionCounter().count();
    }

    public InProcessNode node() {
        return node;
    }

    public MeterRegistry meters() {
        return meters;
    }

    public String url() {
        return "http://" + address;
    }

    @Override
    public void close() {
        node.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
