package dev.gramme.protocol.watch;

import dev.gramme.model.table.HandlerAnswer;
import dev.gramme.model.table.HandlerAnswer.Failure;
import dev.gramme.protocol.core.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Posts events to an HTTP handler, one batch at a time. If a batch may have failed because of its size or of one event
 * in it, its first half is tried next, down to a single event. Anything else is repeated with a backoff, until the time
 * without progress is up. Not thread-safe.
 */
public final class BatchDelivery implements Watcher.Sink {
    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long MAX_PAUSE_MILLIS = 2_000;
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(30);

    /** Port: the handler, and the time between the attempts. */
    public interface Handler {
        Reply post(String body, Duration timeout);

        long nowNanos();

        /** Returns early if the command is asked to stop. */
        void pause(long millis);

        void warn(String message);
    }

    /** The result of one request. */
    public sealed interface Reply {
        /** @param retryAfterSeconds 0 if the answer names no time */
        record Answered(HandlerAnswer answer, long retryAfterSeconds) implements Reply {}

        /** The request was not sent. */
        record Unreachable(String reason) implements Reply {}

        /** The connection ended without a complete answer. */
        record Disconnected(String reason) implements Reply {}

        record TimedOut() implements Reply {}
    }

    private record FailedAttempt(Failure failure, String reason, long retryAfterMillis) {}

    private final Handler handler;
    private final BooleanSupplier goesOn;
    private final String head;
    private final int batchSize;
    private final Duration giveUp;

    /** The most events in the next batch. */
    private int limit;
    /**
     * How many events of the last failed batch are still to be delivered. The limit grows only after them, because the
     * bad event may be among them, and a larger batch would fail again.
     */
    private int suspects;

    private boolean isInFlight;

    /**
     * @param goesOn is asked before each request
     * @param bucket null for a table, whose handler gets Lambda's format
     */
    public BatchDelivery(
            Handler handler, BooleanSupplier goesOn, @Nullable String bucket, int batchSize, Duration giveUp) {
        this.handler = handler;
        this.goesOn = goesOn;
        this.head = bucket == null ? "{\"Records\":[" : "{\"bucket\":\"" + bucket + "\",\"changes\":[";
        this.batchSize = batchSize;
        this.giveUp = giveUp;
        this.limit = batchSize;
    }

    @Override
    public int deliver(List<StreamEvent> events) {
        Attempts attempts = new Attempts();
        while (goesOn.getAsBoolean()) {
            List<StreamEvent> batch = events.subList(0, Math.min(events.size(), limit));
            Reply reply = post(batch);
            int handled = reply instanceof Reply.Answered answered
                    ? answered.answer.handled(
                            batch.stream().map(StreamEvent::id).toList())
                    : 0;
            if (handled > 0) {
                suspects = Math.max(0, suspects - handled);
                limit = suspects > 0 ? limit : (int) Math.min(batchSize, 2L * limit);
                return handled;
            }
            FailedAttempt failed = classify(reply);
            // The handler is unavailable for any batch, or a single event is left. Only in other cases can halving
            // help.
            if (batch.size() > 1 && failed.failure != Failure.UNAVAILABLE) {
                suspects = batch.size();
                limit = Math.ceilDiv(batch.size(), 2);
            } else {
                attempts.pauseAfter(failed);
            }
        }
        return 0;
    }

    @Override
    public boolean isInFlight() {
        return isInFlight;
    }

    private Reply post(List<StreamEvent> batch) {
        String body = batch.stream().map(event -> event.line().text()).collect(Collectors.joining(",", head, "]}"));
        isInFlight = true;
        Reply reply = handler.post(body, timeout());
        isInFlight = reply instanceof Reply.TimedOut;
        return reply;
    }

    /** A timeout ends the command, so even a short {@code --give-up} leaves a slow handler time to answer. */
    private Duration timeout() {
        return giveUp.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : giveUp;
    }

    private FailedAttempt classify(Reply reply) {
        return switch (reply) {
            case Reply.Answered(HandlerAnswer answer, long seconds) ->
                new FailedAttempt(answer.failure(), "the handler has failed: " + answer.summary(), 1_000 * seconds);
            case Reply.Unreachable(String reason) ->
                new FailedAttempt(
                        Failure.UNAVAILABLE, "the handler does not answer: " + reason, /* retryAfterMillis= */ 0);
            case Reply.Disconnected(String reason) ->
                new FailedAttempt(Failure.UNCLEAR, "the handler does not answer: " + reason, /* retryAfterMillis= */ 0);
            // The request has timed out, but the handler may still be working on it. A retry and the batches after it
            // could overtake it, and events would take effect out of order. So give up.
            case Reply.TimedOut timedOut ->
                throw new UndeliveredException(
                        "the handler has not answered within " + timeout().toSeconds()
                                + " seconds. If it needs longer, raise --give-up or lower --batch-size",
                        /* isRefusal= */ false);
        };
    }

    /** The failed attempts since the last progress. */
    private final class Attempts {
        private final Backoff pauses = new Backoff(FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
        private long sinceNanos = handler.nowNanos();
        private boolean hasWarned;
        private boolean wasRefused;

        void pauseAfter(FailedAttempt failed) {
            boolean isRefusal = failed.failure == Failure.REFUSED;
            if (isRefusal && !wasRefused) {
                // An outage may have used up the time, and a handler that is just starting may refuse a good event. So
                // the first refusal starts the time again.
                wasRefused = true;
                sinceNanos = handler.nowNanos();
            }
            long leftMillis = giveUp.minusNanos(handler.nowNanos() - sinceNanos).toMillis();
            if (leftMillis <= 0) {
                throw new UndeliveredException(failed.reason, isRefusal);
            }
            if (!hasWarned) {
                hasWarned = true;
                handler.warn("trying again: " + failed.reason);
            }
            handler.pause(Math.max(pauses.nextMillis(), Math.min(failed.retryAfterMillis, leftMillis)));
        }
    }
}
