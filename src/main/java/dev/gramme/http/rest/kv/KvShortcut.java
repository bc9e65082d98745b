package dev.gramme.http.rest.kv;

import dev.gramme.http.KeyPath;
import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.Reply;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.impl.ConnectionBase;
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
    private final KvResource resource;

    public KvShortcut(KvResource resource) {
        this.resource = resource;
    }

    void registerFilter(@Observes Filters filters) {
        filters.register(this::handle, 0);
    }

    private void handle(RoutingContext http) {
        KeyPath path = KeyPathFilter.find(http);
        HttpMethod method = http.request().method();
        boolean isOfValue = path != null && path.area().equals(KeyPath.KV) && path.name() != null && !path.isRange();
        if (isOfValue && (method == HttpMethod.GET || method == HttpMethod.PUT)) {
            answer(http, method == HttpMethod.GET ? resource.get(http) : resource.put(http));
        } else {
            http.next();
        }
    }

    /** Sends the answer of a resource, as the framework would. */
    public static void answer(RoutingContext http, Uni<Reply> answer) {
        deferFlushes(((ConnectionBase) http.request().connection()).channel().pipeline());
        Cancellable running = answer.subscribe().with(reply -> reply.writeTo(http.response()), http::fail);
        // A closed connection cancels it, as in the framework: an answer would begin the next pipelined request.
        if (!http.response().ended()) {
            http.addEndHandler(closed -> running.cancel());
        }
    }

    /** Lets the event loop encode all answers that are ready before it makes the system calls that send them. */
    private static void deferFlushes(ChannelPipeline pipeline) {
        if (pipeline.get(FlushConsolidationHandler.class) == null) {
            pipeline.addFirst(new FlushConsolidationHandler(
                    FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true));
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
