package dev.gramme.runtime;

import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;

/** The main program of {@code ./mvnw quarkus:dev}. The profile {@code dev} of application.properties configures it. */
public final class LiveReloadServer implements QuarkusApplication {
    /** Starts the node before Quarkus resumes the request that has caused a reload, which would otherwise get a 503. */
    static void start(@Observes StartupEvent event, GrammeNode node) {
        if (LaunchMode.current().isDev()) {
            node.start();
            node.awaitReady();
        }
    }

    @Override
    public int run(String... args) {
        Quarkus.waitForExit();
        return 0;
    }
}
