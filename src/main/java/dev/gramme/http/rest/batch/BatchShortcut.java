package dev.gramme.http.rest.batch;

import dev.gramme.http.connection.DirectAnswers;
import dev.gramme.http.rest.kv.KvShortcut;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/**
 * Passes a batch straight to {@link BatchResource}, for the same reason as {@link KvShortcut}: the batches in which
 * clients combine their concurrent calls are often small.
 */
@Singleton
final class BatchShortcut {
    /** The orders of filters are zero or less, so access is checked first. */
    private static final int AFTER_FILTERS = 1;

    private final BatchResource resource;
    private final DirectAnswers answers = new DirectAnswers();

    BatchShortcut(BatchResource resource) {
        this.resource = resource;
    }

    void register(@Observes Router router) {
        router.route().order(AFTER_FILTERS).handler(this::handle);
    }

    private void handle(RoutingContext http) {
        if (http.request().method() == HttpMethod.POST
                && BatchResource.PATH.equals(http.request().path())) {
            answers.send(resource.run(http), http);
        } else {
            http.next();
        }
    }
}
