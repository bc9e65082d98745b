package dev.gramme.tools.rest;

import dev.gramme.protocol.core.Backoff;
import dev.gramme.tools.rest.RestClient.RequestFailedException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The retry loop of the commands, for requests that are safe to repeat. It backs off exponentially while a failure
 * {@linkplain ErrorStatusException#mayPass may pass}, and waits as long as a rate limit asks. An instance serves one
 * request.
 */
public final class Retries {
    public static final Duration FOREVER = ChronoUnit.CENTURIES.getDuration();

    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long MAX_PAUSE_MILLIS = 2_000;

    private final Backoff pauses;
    private final Predicate<RequestFailedException> goesOn;
    private boolean warns;
    private Consumer<RequestFailedException> listener = failure -> {};

    /** @param goesOn is asked after each failure that may pass */
    public Retries(long firstPauseMillis, Predicate<RequestFailedException> goesOn) {
        this.pauses = new Backoff(firstPauseMillis, MAX_PAUSE_MILLIS);
        this.goesOn = goesOn;
    }

    /** Gives up at the first failure after this time. */
    public static Retries within(Duration giveUp) {
        long beganNanos = System.nanoTime();
        return new Retries(FIRST_PAUSE_MILLIS, failure -> System.nanoTime() - beganNanos < giveUp.toNanos());
    }

    /** Reports the first retry on standard error. */
    public Retries withWarning() {
        warns = true;
        return this;
    }

    /** Reports each failure that will be retried. */
    public Retries reportingTo(Consumer<RequestFailedException> told) {
        listener = told;
        return this;
    }

    /** @throws RequestFailedException the last failure, also if the thread is interrupted */
    public <T> T run(Supplier<T> attempt) {
        while (true) {
            try {
                return attempt.get();
            } catch (RequestFailedException e) {
                pauseAfter(e);
            }
        }
    }

    /** Waits for the next attempt, or throws the failure. This is for requests that change between attempts. */
    public void pauseAfter(RequestFailedException failure) {
        ErrorStatusException answer = failure instanceof ErrorStatusException error ? error : null;
        if ((answer != null && !ErrorStatusException.mayPass(answer.status()))
                || Thread.currentThread().isInterrupted()
                || !goesOn.test(failure)) {
            throw failure;
        }
        listener.accept(failure);
        if (warns) {
            warns = false;
            System.err.println("gramme: warning: trying again: " + failure.getMessage());
        }
        try {
            Thread.sleep(Math.max(pauses.nextMillis(), answer == null ? 0 : answer.retryAfterMillis()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure;
        }
    }
}
