package dev.gramme.runtime;

import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.runtime.beans.AntiEntropy;
import io.vertx.core.Vertx;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Logs why this node is not ready while it rebuilds its data. Orchestrators show the log, but not a probe's answer. */
final class RebuildLog implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger("gramme");
    private static final long INTERVAL_MILLIS = 10_000;

    private final AntiEntropy antiEntropy;
    private final Vertx vertx;
    private long timer = -1;
    private int loggedLeft;
    private Optional<String> loggedObstacle = Optional.empty();

    RebuildLog(AntiEntropy antiEntropy, Vertx vertx) {
        this.antiEntropy = antiEntropy;
        this.vertx = vertx;
    }

    void start() {
        timer = vertx.setPeriodic(INTERVAL_MILLIS, ignored -> logChanges());
    }

    private void logChanges() {
        RebuildStatus status = antiEntropy.rebuild();
        if (status.left() != loggedLeft) {
            loggedLeft = status.left();
            LOG.info(status.isDone() ? "all partitions of " + status.self() + " are complete" : status.progress());
        }
        if (!status.obstacle().equals(loggedObstacle)) {
            loggedObstacle = status.obstacle();
            loggedObstacle.ifPresent(LOG::warn);
        }
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
    }
}
