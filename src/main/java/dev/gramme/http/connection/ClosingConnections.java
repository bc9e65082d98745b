package dev.gramme.http.connection;

import dev.gramme.http.KeyPathFilter;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import org.jspecify.annotations.Nullable;

/**
 * Adds {@code Connection: close} to all answers from SIGTERM on, so that clients move to other nodes.
 *
 * <p>Quarkus does that too, but too late: with {@code --follow}, nodes join and leave the ring by themselves to match a
 * size such as that of a Kubernetes StatefulSet. Such a node first waits until it is its turn to stop, and may have
 * left the ring by then.
 */
@ApplicationScoped
public class ClosingConnections {
    private volatile @Nullable Router router;

    void remember(@Observes Router started) {
        router = started;
    }

    /**
     * Runs at SIGTERM, before the observer that waits for the node's turn. The route is added only now, so that it
     * costs a running node nothing.
     */
    void begin(@Observes @Priority(1) ShutdownDelayInitiatedEvent event) {
        Router known = router;
        if (known != null) {
            known.route().order(-2 * KeyPathFilter.PRIORITY).handler(ClosingConnections::askToClose);
        }
    }

    private static void askToClose(RoutingContext http) {
        if (http.request().version() != HttpVersion.HTTP_2) {
            http.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        http.next();
    }
}
