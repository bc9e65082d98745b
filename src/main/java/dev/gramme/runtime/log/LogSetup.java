package dev.gramme.runtime.log;

import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import org.jboss.logmanager.LogContext;

/** Makes all logs safe for text from outside. */
@Singleton
final class LogSetup {
    /** Runs before the node listens at any port. */
    void escape(@Observes Router router) {
        PrintableLogs.install(LogContext.getLogContext());
    }
}
