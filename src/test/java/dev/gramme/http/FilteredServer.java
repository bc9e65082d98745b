package dev.gramme.http;

import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.testing.Outcomes;
import io.quarkus.vertx.http.runtime.filters.Filter;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** An HTTP server that answers 200 to every request that passes the filters of the REST API. It needs no Quarkus. */
public final class FilteredServer implements AutoCloseable {
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final HttpServer server;

    /** @param others registers filters in addition to that of {@link KeyPathFilter} */
    public FilteredServer(Consumer<Filters> others) {
        this(new HttpServerOptions(), others);
    }

    public FilteredServer(HttpServerOptions options, Consumer<Filters> others) {
        Filters filters = new Filters();
        new KeyPathFilter(new RestLimits(new NodeConfig(setting -> Optional.empty()), null), Outcomes.unread())
                .registerFilter(filters);
        others.accept(filters);
        Router router = Router.router(vertx);
        filters.getFilters().stream()
                .sorted(Comparator.comparingInt(Filter::getPriority).reversed())
                .forEach(filter -> router.route().handler(filter.getHandler()));
        router.route().handler(http -> http.response().end());
        server = vertx.createHttpServer(options)
                .requestHandler(router)
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
    }

    public URL url() throws MalformedURLException {
        return URI.create("http://127.0.0.1:" + port()).toURL();
    }

    public int port() {
        return server.actualPort();
    }

    @Override
    public void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
