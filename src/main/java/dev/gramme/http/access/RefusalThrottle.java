package dev.gramme.http.access;

import dev.gramme.rate.TokenBucket;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.TimeUnit;

/**
 * Delays the answers to requests without a valid access key when there are many, so that a flood of them costs only a
 * small part of one core. The delay is back pressure: a connection whose answer waits sends no further request. Clients
 * with a valid key never wait.
 */
final class RefusalThrottle {
    private static final int ANSWERS_PER_SECOND = 1_000;

    /** If an answer would have to wait longer than this, the connection is closed without one. */
    static final long MAX_WAIT_MILLIS = 10_000;

    private final TokenBucket answers;

    RefusalThrottle() {
        this(ANSWERS_PER_SECOND);
    }

    /** @param perSecond the most answers in a second */
    RefusalThrottle(int perSecond) {
        answers = new TokenBucket(perSecond, System.nanoTime());
    }

    /** Runs {@code answer} on the request's event loop, now or when it is the request's turn. */
    void inTurn(RoutingContext http, Runnable answer) {
        long nowNanos = System.nanoTime();
        if (answers.waitNanos(nowNanos) > TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MILLIS)) {
            // This takes no token. Otherwise the backlog would keep growing, and outlast the flood.
            http.request().connection().close();
            return;
        }
        long waitMillis = TimeUnit.NANOSECONDS.toMillis(answers.take(1, nowNanos));
        if (waitMillis == 0) {
            answer.run();
        } else {
            http.vertx().setTimer(waitMillis, ignored -> {
                if (!http.response().closed()) {
                    answer.run();
                }
            });
        }
    }
}
