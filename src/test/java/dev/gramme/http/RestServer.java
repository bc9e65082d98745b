package dev.gramme.http;

import dev.gramme.http.dynamodb.DynamoDbServer;
import dev.gramme.runtime.InProcessNode;
import dev.gramme.runtime.settings.NodeConfig;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.ext.web.Router;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Serves the REST API from a real node in this JVM, without Quarkus. */
public final class RestServer implements AutoCloseable {
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final InProcessNode node;
    private final String address;

    /** The sender of all requests, for tests of permissions that leave the cluster open; null for anybody. */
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
        RestApi api = new RestApi(
                config,
                node,
                meters,
                node,
                node.bulkDeletes(),
                node.traffic(),
                node.antiEntropy(),
                node.backups(),
                node.reports());
        api.addFilters(router);
        router.route().handler(http -> {
            Optional.ofNullable(client).ifPresent(sender -> sender.sent(http));
            http.next();
        });
        api.addRoutes(router);
        if (flags.containsKey("dynamodb")) {
            DynamoDbServer.addRoute(router, config, node);
        }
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
