package dev.gramme.runtime;

import dev.gramme.model.version.Now;
import dev.gramme.protocol.clock.ClusterTime;
import dev.gramme.runtime.beans.NodeClock;
import dev.gramme.runtime.metrics.NodeMetrics;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Gives all threads the time that the control plane has published, and reports a wrong clock. */
final class CorrectedClock {
    private static final Logger LOG = Logger.getLogger("gramme");

    private volatile ClusterTime time = ClusterTime.UNCHECKED;
    private volatile Optional<String> problem = Optional.empty();

    Now now() {
        return time.at(NodeClock.machine());
    }

    /** Call this on the control loop, after each event. */
    void publish(ClusterTime published) {
        time = published;
        Optional<String> found = published.problem(NodeClock.machine());
        if (found.isPresent() != problem.isPresent()) {
            found.ifPresentOrElse(LOG::warn, () -> LOG.info("the clock agrees with the cluster's time again"));
        }
        problem = found;
    }

    Optional<String> problem() {
        return problem;
    }

    void register(NodeMetrics metrics) {
        metrics.gauge(
                "gramme.clock.wrong",
                "1 while this node's clock is not set or disagrees with those of the other members",
                () -> problem.isPresent() ? 1 : 0);
    }
}
