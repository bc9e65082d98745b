package dev.gramme.it.harness.clients;

import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The client of the workloads, which repeats a request at one node after another. Unless the caller has a rule of its
 * own, it retries only what {@link Retries} allows, so a 500 reaches the test.
 *
 * @param timeout for the response to one attempt
 * @param totalTimeout the time after which no further attempt is made
 * @param backoffMillis the pause after so many failed attempts
 */
public record RetryingClient(
        HttpClient http, Duration timeout, int maxAttempts, Duration totalTimeout, IntToLongFunction backoffMillis) {
    private static final HttpClient HTTP_1_1 = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(1))
            .build();
    private static final HttpClient HTTP_2 =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();

    /**
     * A request to one node, which ended with either a response or a failure.
     *
     * @param retries the number of earlier attempts
     * @param beganNanos by {@link System#nanoTime}, like {@code endedNanos}
     */
    public record Attempt(
            TestNode node,
            int retries,
            long beganNanos,
            long endedNanos,
            @Nullable HttpResponse<String> response,
            @Nullable IOException failure) {
        /** Returns the reason to retry, or an empty string if the response is final. */
        public String reason() {
            return response != null ? Retries.reason(response) : Retries.reason(Objects.requireNonNull(failure));
        }

        public boolean isFinal() {
            return reason().isEmpty();
        }

        /** Returns the response, and fails unless it is final. */
        public HttpResponse<String> finalResponse() {
            if (response == null || !isFinal()) {
                throw new AssertionError("gave up after " + this);
            }
            return response;
        }

        @Override
        public String toString() {
            String outcome = response != null ? response + " " + response.body() : String.valueOf(failure);
            return "attempt " + (retries + 1) + " at " + node.id() + ": " + outcome;
        }
    }

    public static RetryingClient upTo(int maxAttempts, Duration timeout) {
        return new RetryingClient(HTTP_1_1, timeout, maxAttempts, Duration.ofDays(1), Retries::pauseMillis);
    }

    public static RetryingClient within(Duration totalTimeout, Duration timeout) {
        return new RetryingClient(HTTP_1_1, timeout, Integer.MAX_VALUE, totalTimeout, Retries::pauseMillis);
    }

    /** With HTTP/2, a timeout resets a stream and leaves the connection open. */
    public RetryingClient overHttp2() {
        return new RetryingClient(HTTP_2, timeout, maxAttempts, totalTimeout, backoffMillis);
    }

    public RetryingClient withBackoff(IntToLongFunction millis) {
        return new RetryingClient(http, timeout, maxAttempts, totalTimeout, millis);
    }

    /**
     * Returns the first response that needs no retry, and fails if none comes.
     *
     * @param nodes returns the node to ask after so many earlier attempts
     */
    public HttpResponse<String> send(
            IntFunction<TestNode> nodes, String path, UnaryOperator<HttpRequest.Builder> request) {
        return sendUntil(nodes, path, request, Attempt::isFinal).finalResponse();
    }

    /**
     * Returns the first attempt that {@code isDone} accepts, or else the last one.
     *
     * @param isDone is called once for each attempt, so it may also record them
     */
    public Attempt sendUntil(
            IntFunction<TestNode> nodes,
            String path,
            UnaryOperator<HttpRequest.Builder> request,
            Predicate<Attempt> isDone) {
        long deadlineNanos = System.nanoTime() + totalTimeout.toNanos();
        for (int retries = 0; ; retries++) {
            Attempt attempt = attempt(nodes.apply(retries), retries, path, request);
            if (isDone.test(attempt) || retries + 1 == maxAttempts || attempt.endedNanos() - deadlineNanos >= 0) {
                return attempt;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(backoffMillis.applyAsLong(retries + 1)));
        }
    }

    private Attempt attempt(TestNode node, int retries, String path, UnaryOperator<HttpRequest.Builder> request) {
        long beganNanos = System.nanoTime();
        try {
            HttpResponse<String> response = node.send(http, path, builder -> request.apply(builder.timeout(timeout)));
            return new Attempt(node, retries, beganNanos, System.nanoTime(), response, null);
        } catch (UncheckedIOException e) {
            return new Attempt(node, retries, beganNanos, System.nanoTime(), null, e.getCause());
        }
    }

    /** Chooses the nodes in turn, beginning with this index. The list may change meanwhile. */
    public static IntFunction<TestNode> inTurn(List<TestNode> nodes, int first) {
        return retries -> {
            List<TestNode> known = List.copyOf(nodes);
            return known.get(Math.floorMod(first + retries, known.size()));
        };
    }
}
