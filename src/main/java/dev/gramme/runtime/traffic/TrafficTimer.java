package dev.gramme.runtime.traffic;

import dev.gramme.rate.PeriodicTimer;
import io.vertx.core.Vertx;
import java.util.concurrent.Executors;
import org.jboss.logging.Logger;

/**
 * Once a second, lets a worker thread add up the reads and writes that this node has counted for {@code gramme top}.
 * The work is too slow for the Vert.x event loop on which the timer fires.
 */
public final class TrafficTimer implements AutoCloseable {
    private final NodeTraffic traffic;
    private final Vertx vertx;
    private long timer = -1;

    public TrafficTimer(NodeTraffic traffic, Vertx vertx) {
        this.traffic = traffic;
        this.vertx = vertx;
    }

    public void start() {
        Runnable collect = () -> traffic.collect(System.nanoTime());
        timer = PeriodicTimer.start(
                vertx,
                1_000,
                () -> vertx.executeBlocking(Executors.callable(collect), false)
                        .onFailure(e -> Logger.getLogger("gramme")
                                .warn("the traffic of the last second could not be counted", e)));
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
    }
}
