package dev.gramme.cli.bench;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of a {@link BenchPlan} and measures their latency. In a <em>closed loop</em>, a fixed number of
 * clients each send a request as soon as their last one is answered. In an <em>open loop</em>, requests are due at a
 * fixed rate and latency counts from the due time, which avoids coordinated omission.
 *
 * <p>Everything runs on one Vert.x event loop, so nothing is shared; call {@link #run} on that loop.
 */
final class LoadGenerator {
    private static final int OPEN_LOOP_TICK_MILLIS = 1;
    /** Keeps a closed loop from spinning when requests fail at once. */
    private static final int PAUSE_AFTER_ERROR_MILLIS = 10;
    /** An open loop that is this far behind will not catch up. The remaining requests are reported as not sent. */
    private static final long MAX_LAG_NANOS = 30_000_000_000L;

    private final BenchPlan plan;
    private final Vertx vertx;
    private final BenchConnections connections;
    private final SplittableRandom random;
    private final @Nullable LatencyLog log;
    private final boolean echo;
    private final BenchResult gets;
    private final BenchResult puts;
    private final Promise<List<BenchResult>> finished = Promise.promise();
    private long startNanos;
    private long measureFromNanos;
    private long endNanos;
    /**
     * The number of requests that an open loop has started. The next due time follows from it, so a backlog takes no
     * memory.
     */
    private long started;

    /** In an open loop, how many more requests may be in flight. In a closed loop, the clients that have ended. */
    private int idle;

    private long timer = -1;
    private long logTimer = -1;

    /**
     * @param echo whether to get from the echo endpoint instead of reading and writing keys
     * @param log records every response, also during the warm-up
     */
    LoadGenerator(Vertx vertx, BenchPlan plan, boolean echo, @Nullable LatencyLog log) {
        this.echo = echo;
        this.log = log;
        this.vertx = vertx;
        this.plan = plan;
        this.connections = new BenchConnections(vertx, plan);
        this.random = new SplittableRandom(plan.seed());
        this.gets = new BenchResult(echo ? "echo" : "get", plan.measuredNanos());
        this.puts = new BenchResult("put", plan.measuredNanos());
    }

    /** Runs the plan, and returns the results of the gets and puts that were due after the warm-up. */
    Future<List<BenchResult>> run() {
        startNanos = System.nanoTime();
        measureFromNanos = startNanos + plan.warmupNanos();
        endNanos = measureFromNanos + plan.measuredNanos();
        if (log != null) {
            LatencyLog intervals = log;
            intervals.begin(System.currentTimeMillis());
            logTimer = vertx.setPeriodic(
                    LatencyLog.INTERVAL_MILLIS, ignored -> intervals.next(System.currentTimeMillis()));
        }
        if (isOpen()) {
            idle = plan.concurrency();
            timer = vertx.setPeriodic(OPEN_LOOP_TICK_MILLIS, ignored -> startDue());
        } else {
            for (int i = 0; i < plan.concurrency(); i++) {
                startNext();
            }
        }
        return finished.future().onComplete(ignored -> {
            if (log != null) {
                vertx.cancelTimer(logTimer);
                log.next(System.currentTimeMillis());
            }
            connections.close();
        });
    }

    private boolean isOpen() {
        return plan.ratePerSecond() > 0;
    }

    /**
     * Open loop: starts the requests that are due, as far as the limit allows. A request that has to wait keeps its due
     * time.
     */
    private void startDue() {
        long now = System.nanoTime();
        long due = startNanos + plan.dueNanos(started);
        while (idle > 0 && due < endNanos && due <= now) {
            idle--;
            started++;
            start(due);
            due = startNanos + plan.dueNanos(started);
        }
        if (due < endNanos && now - endNanos > MAX_LAG_NANOS) {
            giveUp();
            due = endNanos;
        }
        if (due >= endNanos && idle == plan.concurrency()) {
            vertx.cancelTimer(timer);
            finished.tryComplete(List.of(gets, puts));
        }
    }

    private void giveUp() {
        long all = plan.dueBefore(endNanos - startNanos);
        (echo || plan.reads() > 0 ? gets : puts).failed("not sent", all - started);
        started = all;
    }

    /** Closed loop: a client starts its next request, or ends. */
    private void startNext() {
        long now = System.nanoTime();
        if (now < endNanos) {
            start(now);
        } else if (++idle == plan.concurrency()) {
            finished.tryComplete(List.of(gets, puts));
        }
    }

    private void start(long dueNanos) {
        boolean get = echo || random.nextDouble() < plan.reads();
        String path = echo
                ? "/v1/echo?bytes=" + plan.valueBytes()
                : plan.path(plan.chooser().next(random));
        connections.send(get ? HttpMethod.GET : HttpMethod.PUT, path).onComplete(status -> {
            record(get, status, dueNanos);
            if (isOpen()) {
                idle++;
                startDue();
            } else if (status.failed()) {
                vertx.setTimer(PAUSE_AFTER_ERROR_MILLIS, ignored -> startNext());
            } else {
                startNext();
            }
        });
    }

    private void record(boolean get, AsyncResult<Integer> status, long dueNanos) {
        BenchResult result = get ? gets : puts;
        long now = System.nanoTime();
        boolean answered = status.succeeded() && status.result() < 300;
        if (answered && log != null) {
            log.answered(get, now - dueNanos);
        }
        if (answered && now >= measureFromNanos && now < endNanos) {
            result.inTime();
        }
        if (dueNanos < measureFromNanos) {
            return;
        }
        if (answered) {
            result.answered(now - dueNanos);
        } else {
            result.failed(BenchConnections.describeError(status), 1);
        }
    }
}
