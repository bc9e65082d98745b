package dev.gramme.runtime.log;

import dev.gramme.model.text.Units;
import dev.gramme.protocol.antientropy.RebuildStatus;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Logs the start and the end of a rebuild. In between it logs why the node is not ready, because orchestrators such as
 * Kubernetes show the log, but not the answer to a readiness probe. Thread-safe.
 */
public final class RebuildLog {
    private static final Logger LOG = Logger.getLogger("gramme");
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private boolean isRebuilding;
    private long lastRebuilt;
    private long progressNanos;
    private int loggedLeft;
    private Optional<String> loggedObstacle = Optional.empty();

    public RebuildLog(long nowNanos) {
        progressNanos = nowNanos;
    }

    /**
     * @param incomplete the number of partitions that may have lost data
     * @param rebuilt the number rebuilt since the node started, which reveals a whole rebuild between two calls
     */
    public synchronized void update(RebuildStatus status, int incomplete, long rebuilt, long nowNanos) {
        long affected = incomplete + rebuilt - lastRebuilt;
        lastRebuilt = rebuilt;
        if (affected > 0 && !isRebuilding) {
            progressNanos = nowNanos;
            LOG.infof(
                    "rebuild started: %s is new or may have lost data, and checks %s",
                    status.self(), Units.count(affected, "partition"));
        } else if (affected == 0 && isRebuilding) {
            LOG.infof("rebuild finished: all partitions of %s are complete", status.self());
        }
        isRebuilding = affected > 0;
        if (nowNanos - progressNanos >= PROGRESS_NANOS) {
            progressNanos = nowNanos;
            logProgress(status);
        }
    }

    private void logProgress(RebuildStatus status) {
        if (status.left() != loggedLeft && !status.isDone()) {
            LOG.info(status.progress());
        }
        loggedLeft = status.left();
        if (!status.obstacle().equals(loggedObstacle)) {
            loggedObstacle = status.obstacle();
            loggedObstacle.ifPresent(LOG::warn);
        }
    }
}
