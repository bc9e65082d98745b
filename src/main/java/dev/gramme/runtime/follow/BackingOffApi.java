package dev.gramme.runtime.follow;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Spares an overloaded API server: until its {@code Retry-After} has passed, all requests get its last refusal. */
final class BackingOffApi implements KubernetesApi {
    private static final int DEFAULT_SECONDS = 5;

    /** A stopping pod may be waiting for the size. */
    private static final int MAX_SECONDS = 60;

    private record Pause(int status, long untilNanos) {}

    private final KubernetesApi server;
    private final LongSupplier nanoTime;
    private volatile Pause pause;

    BackingOffApi(KubernetesApi server, LongSupplier nanoTime) {
        this.server = server;
        this.nanoTime = nanoTime;
        this.pause = new Pause(0, nanoTime.getAsLong());
    }

    @Override
    public Answer send(String method, String path, String json, Duration timeout)
            throws IOException, InterruptedException {
        Pause last = pause;
        if (nanoTime.getAsLong() - last.untilNanos < 0) {
            return Answer.of(last.status, "{}");
        }
        Answer answer = server.send(method, path, json, timeout);
        boolean hasSeconds = answer.retryAfter().matches("\\d{1,9}");
        if (answer.status() == 429 || (answer.status() >= 500 && hasSeconds)) {
            int seconds = hasSeconds ? Math.min(Integer.parseInt(answer.retryAfter()), MAX_SECONDS) : DEFAULT_SECONDS;
            pause = new Pause(answer.status(), nanoTime.getAsLong() + TimeUnit.SECONDS.toNanos(seconds));
        }
        return answer;
    }
}
