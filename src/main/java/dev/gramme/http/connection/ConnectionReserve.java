package dev.gramme.http.connection;

import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.OperationOutcomes;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.runtime.metrics.NodeMetrics;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Keeps some connections free for health probes and metrics. At its limit the server closes every new connection, and a
 * node whose liveness probe can't connect is restarted. So clients get a lower limit, beyond which a new connection is
 * answered with 503 and closed. Requests under {@code /q/}, where the probes and metrics are, do not count.
 */
@ApplicationScoped
public class ConnectionReserve {
    static final int RESERVED = 100;

    private final AttributeKey<Boolean> counted = AttributeKey.valueOf("gramme.counted");
    private final AtomicInteger ofClients = new AtomicInteger();
    private final int mostOfClients;
    private final OperationOutcomes outcomes;

    public ConnectionReserve(
            @ConfigProperty(name = "quarkus.http.limits.max-connections") int most, OperationOutcomes outcomes) {
        // An operator may allow only a few connections.
        this.mostOfClients = most - Math.min(RESERVED, most / 10);
        this.outcomes = outcomes;
    }

    void registerMetrics(@Observes StartupEvent started, NodeMetrics metrics) {
        metrics.gauge("gramme.client.connections", "Open HTTP connections of clients", ofClients::get);
        metrics.gauge(
                "gramme.client.connections.limit", "HTTP connections that clients may have open", () -> mostOfClients);
    }

    void registerFilter(@Observes Filters filters) {
        filters.register(this::check, KeyPathFilter.PRIORITY + 1);
    }

    /** Counts a connection with its first request that is no probe. */
    private void check(RoutingContext http) {
        Channel channel = ((ConnectionBase) http.request().connection()).channel();
        if (http.request().uri().startsWith("/q/") || channel.attr(counted).setIfAbsent(true) != null) {
            http.next();
            return;
        }
        channel.closeFuture().addListener(closed -> ofClients.decrementAndGet());
        if (ofClients.incrementAndGet() <= mostOfClients) {
            http.next();
            return;
        }
        // Not before the body was read: that would reset the connection, and the client would not see the answer.
        http.request().end().onComplete(read -> http.request().connection().close());
        if (http.request().version() != HttpVersion.HTTP_2) {
            http.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        outcomes.refuse(
                ProblemKind.OVERLOADED.failed("this node has " + mostOfClients + " connections, which is the limit"),
                http);
    }
}
