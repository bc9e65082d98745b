package dev.gramme.http;

import dev.gramme.model.request.RequestOptions;
import dev.gramme.rate.TokenBucket;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Delays the refusals of an overloaded node, in both APIs, when there is a flood of them. A client that retries at once
 * sends as fast as it is refused. However cheap a refusal is, such clients would take the CPU from the admitted
 * requests, which would then run longer, so that the node would refuse still more. The pacer never decides whether a
 * request is served. Thread-safe.
 */
final class RefusalPacer {
    /** This many refusals per {@link #PROMPT_PERIOD_NANOS} are sent at once, so that clients can try another node. */
    static final int PROMPT_REFUSALS = 100;

    private static final long PROMPT_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(4);

    /**
     * A delayed refusal occupies its connection, and may keep the request's body reachable. It takes one slot, and one
     * more for each {@link BodyMemory#SMALL_BYTES} of that body and of the reply. Without free slots, a refusal is
     * sent at once.
     */
    static final int SLOTS = 2_048;

    private final TokenBucket prompt;
    private final Semaphore slots = new Semaphore(SLOTS);

    RefusalPacer(long nowNanos) {
        prompt = new TokenBucket(PROMPT_REFUSALS, PROMPT_PERIOD_NANOS, nowNanos);
    }

    /** Returns the reply, at once or after its delay. */
    Uni<Reply> pace(Reply reply, RoutingContext http, BodyMemory.Share memory, long beganNanos) {
        if (!reply.isOverloaded()) {
            return Uni.createFrom().item(reply);
        }
        long nowNanos = System.nanoTime();
        // A client that misses the refusal can't know that its write had no effect, so use only half of its timeout.
        long delayMillis = Math.min(OperationOutcomes.timeoutMillis(http), RequestOptions.DEFAULT_TIMEOUT_MILLIS) / 2
                - TimeUnit.NANOSECONDS.toMillis(nowNanos - beganNanos);
        if (delayMillis <= 0 || prompt.tryTake(nowNanos)) {
            return Uni.createFrom().item(reply);
        }
        int needed = (int) (1 + (http.request().bytesRead() + reply.size()) / BodyMemory.SMALL_BYTES);
        return Uni.createFrom().emitter(answer -> {
            if (slots.tryAcquire(needed)) {
                // A large reply still holds its request's memory, for lack of which other requests would be refused.
                memory.release();
                http.vertx().setTimer(delayMillis, ignored -> {
                    slots.release(needed);
                    answer.complete(reply);
                });
            } else {
                answer.complete(reply);
            }
        });
    }
}
