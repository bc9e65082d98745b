package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.client.transport.Answer;
import dev.gramme.client.transport.Operation;
import dev.gramme.client.transport.Siblings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Grants each key a number of permits in a fixed window, which starts with the key's first permit. The count is exact
 * across all clients, also with retries. Refused calls write nothing, and a client's concurrent calls for one key share
 * their requests. Immutable and thread-safe.
 */
public class RateLimiter {
    private final Calls calls;
    private final BucketTasks<String> bucket;
    private final long limit;
    private final Duration window;
    private final Requests requests;
    private final SharedRounds<Long, Decision> rounds;

    /**
     * The answer to a request for permits.
     *
     * @param remaining the permits that are left in this window
     * @param resetAfter the time until the window ends, as for {@code Retry-After}
     */
    public record Decision(boolean allowed, long remaining, Duration resetAfter) {}

    RateLimiter(
            Calls calls,
            Requests requests,
            SharedRounds<Long, Decision> rounds,
            BucketTasks<String> bucket,
            long limit,
            Duration window) {
        if (limit < 1) {
            throw new IllegalArgumentException("a rate limit must be at least 1, not " + limit);
        }
        this.calls = calls;
        this.bucket = bucket;
        this.limit = limit;
        this.window = BucketView.wholeSeconds("a rate limiter's window", window);
        this.requests = requests;
        this.rounds = rounds;
    }

    /** Takes one permit, if there is one left. Throws a {@link GrammeException} if the cluster can't decide. */
    public Decision tryAcquire(String key) {
        return tryAcquire(key, 1);
    }

    /** Takes all of these permits, or none. */
    public Decision tryAcquire(String key, long permits) {
        return calls.block(task(key, permits));
    }

    /** The asynchronous form of {@link #tryAcquire(String, long)}. */
    public CompletionStage<Decision> tryAcquireAsync(String key, long permits) {
        return calls.start(task(key, permits));
    }

    private Task<Decision> task(String key, long permits) {
        return new Task<>("acquirePermits", bucket.view().name(), call -> {
            if (key.isEmpty()) {
                throw new IllegalArgumentException("a key can't be empty");
            }
            if (permits < 1 || permits > limit) {
                throw new IllegalArgumentException("ask for 1 to " + limit + " permits, not " + permits);
            }
            String counter = "rate:" + window.toSeconds() + ':' + key;
            // A response has the node's time only if the request has asked for the ring.
            Call detached = call.detached(requests.clusterTime().isPresent() ? Map.of() : Map.of("Gramme-Ring", "?"));
            String subject = bucket.view().name() + '/' + counter + " (limit " + limit + ')';
            return rounds.join(call, detached, subject, permits, (sender, wanted) -> {
                long endNanos = System.nanoTime() + requests.timeoutNanos();
                return bucket.requireStrong(sender).thenCompose(strong -> decide(sender, counter, wanted, endNanos));
            });
        });
    }

    private CompletableFuture<List<Decision>> decide(Call call, String key, List<Long> wanted, long endNanos) {
        return bucket.fetch(call, key).thenCompose(read -> {
            long used = read.isAbsent() ? 0 : used(key, read);
            List<Long> grants = grants(wanted, limit - used);
            long permits = grants.stream().mapToLong(Long::longValue).sum();
            if (permits == 0) {
                return completedFuture(decisions(grants, used, read));
            }
            return bucket.runIf(call, read.isAbsent() ? first(key, permits) : further(key, permits))
                    .thenCompose(written -> {
                        if (written.isPresent()) {
                            Answer answer = written.get();
                            return completedFuture(
                                    answer.status() == 200
                                            ? decisions(grants, used(key, answer) - permits, answer)
                                            : decisions(grants, used, read));
                        }
                        if (System.nanoTime() - endNanos > 0) {
                            throw new ConditionFailedException(
                                    "other callers kept changing " + key + " until the timeout", "", List.of());
                        }
                        return decide(call, key, wanted, endNanos);
                    });
        });
    }

    /** Serves the callers in their order. One that asks for more than is left gets 0. */
    private static List<Long> grants(List<Long> wanted, long available) {
        List<Long> grants = new ArrayList<>();
        long left = available;
        for (long permits : wanted) {
            long granted = permits <= left ? permits : 0;
            grants.add(granted);
            left -= granted;
        }
        return grants;
    }

    private Operation first(String key, long permits) {
        return bucket.view()
                .expiringAfter(window)
                .withJson("put", key, "{\"used\":" + permits + "}")
                .with("ifNoneMatch", "*");
    }

    /** The condition decides, not the returned count, because the response to a retry may have no body. */
    private Operation further(String key, long permits) {
        String change =
                "{\"if\":{\"/used\":{\"atMost\":" + (limit - permits) + "}},\"increment\":{\"/used\":" + permits + "}}";
        return bucket.view().withJson("patch", key, change).returningValue();
    }

    private long used(String key, Answer counter) {
        JsonNode used = counter.json().path("used");
        if (!used.isIntegralNumber()) {
            throw new IllegalStateException(bucket.view().name() + '/' + key
                    + " is not a count of permits. Give the limiter a bucket of its own");
        }
        return used.asLong();
    }

    private List<Decision> decisions(List<Long> grants, long usedBefore, Answer counter) {
        Duration left = Siblings.of(counter)
                .expires()
                .map(end -> Duration.between(requests.clusterTime().orElseGet(Instant::now), end))
                .filter(time -> time.compareTo(window) < 0)
                .orElse(window);
        List<Decision> decisions = new ArrayList<>();
        long used = usedBefore;
        for (long granted : grants) {
            used += granted;
            decisions.add(
                    new Decision(granted > 0, Math.max(0, limit - used), left.isNegative() ? Duration.ZERO : left));
        }
        return decisions;
    }
}
