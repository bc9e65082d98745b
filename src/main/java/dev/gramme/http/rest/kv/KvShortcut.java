package dev.gramme.http.rest.kv;

import dev.gramme.http.KeyPath;
import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.RequestBody;
import dev.gramme.http.connection.DirectAnswers;
import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/**
 * Passes the GET and the PUT of one value straight to their methods in {@link KvResource}, after all filters. The
 * framework's routing and its handlers would cost more than the read itself in a native executable, which has no JIT
 * compiler to remove them.
 */
@Singleton
public final class KvShortcut implements HttpServerOptionsCustomizer {
    /** After the other filters and the console's files, and before the routes of the two APIs. */
    private static final int PRIORITY = 1;

    private final KvResource resource;
    private final DirectAnswers answers = new DirectAnswers();

    public KvShortcut(KvResource resource) {
        this.resource = resource;
    }

    void registerFilter(@Observes Filters filters) {
        filters.register(this::handle, PRIORITY);
    }

    private void handle(RoutingContext http) {
        KeyPath path = KeyPathFilter.find(http);
        HttpMethod method = http.request().method();
        boolean isOfValue = path != null && path.area().equals(KeyPath.KV) && path.name() != null && !path.isRange();
        if (isOfValue && method == HttpMethod.GET) {
            // Quarkus has paused the request. Its end would be queued, and delivered by a task of its own.
            if (!RequestBody.isSent(http.request())) {
                http.request().resume();
            }
            answers.send(resource.get(http), http);
        } else if (isOfValue && method == HttpMethod.PUT) {
            answers.send(resource.put(http), http);
        } else {
            http.next();
        }
    }

    /** There are no WebSockets, and their extensions would look at each request. */
    @Override
    public void customizeHttpServer(HttpServerOptions options) {
        options.setPerFrameWebSocketCompressionSupported(false).setPerMessageWebSocketCompressionSupported(false);
    }

    @Override
    public void customizeHttpsServer(HttpServerOptions options) {
        customizeHttpServer(options);
    }
}
