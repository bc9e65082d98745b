package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The retry loop of one HTTP request: it sends, records the answers, pauses and sends again, as {@link Attempts}
 * decides. Each operation of a batch is a {@link Part} with its own attempts, and only the parts that are still
 * <em>open</em>, without a final answer, are sent again. One step runs at a time, so it needs no locks.
 */
final class Retries {
    interface Sender {
        /**
         * Sends these parts in one request, and returns an answer for each. Cancelling the result ends the request.
         *
         * @param node chooses the node when the request is sent
         */
        CompletableFuture<List<Answer>> send(
                List<Part> open, Supplier<String> node, Map<String, String> headers, long patienceNanos);
    }

    /** A request or operation, and its attempts so far. */
    static final class Part {
        private final int index;
        private final Attempts attempts;
        private Answer last = Answer.none("", false, "not sent");
        private boolean wasSent;

        private Part(int index, Attempts attempts) {
            this.index = index;
            this.attempts = attempts;
        }

        int index() {
            return index;
        }

        boolean wasSent() {
            return wasSent;
        }

        /** Returns whether to try again. */
        private boolean ended(Answer answer) {
            last = answer;
            wasSent = true;
            long retryAfterNanos =
                    TimeUnit.SECONDS.toNanos(answer.fields().path("retryAfter").asInt());
            return attempts.ended(answer.node(), answer.status(), answer.problem("outcome"), retryAfterNanos);
        }

        /** See {@link Attempts#outcome}. */
        Attempts.Outcome outcome(boolean remembersRefusals) {
            return last.isAbsent() ? Attempts.Outcome.DONE : attempts.outcome(() -> remembersRefusals);
        }

        /** Returns a success, siblings or a missing key, or throws. */
        Answer result(String path, boolean remembersRefusals) {
            return switch (outcome(remembersRefusals)) {
                case DONE -> last;
                case CONDITION_FAILED -> throw ConditionFailedException.of(last.node() + path, last);
                case FAILED -> throw new RequestFailedException(message(path), last);
                case UNKNOWN ->
                    throw new OutcomeUnknownException(
                            "the write may still take effect: " + message(path), last.problem("type"), last.cause());
            };
        }

        private String message(String path) {
            return last.node() + path + ": " + last.describe();
        }
    }

    private final Call call;
    private final Nodes nodes;
    private final Sender sender;
    private final List<Part> parts;

    Retries(Call call, Nodes nodes, int count, Supplier<Attempts> attempts, Sender sender) {
        this.call = call;
        this.nodes = nodes;
        this.sender = sender;
        this.parts = IntStream.range(0, count)
                .mapToObj(i -> new Part(i, attempts.get()))
                .toList();
    }

    /** Returns all parts once none is worth another attempt. */
    CompletableFuture<List<Part>> run() {
        return attempt(parts);
    }

    /** Ends without any attempt. */
    CompletableFuture<List<Part>> refuse(String reason) {
        return giveUp(parts, reason);
    }

    private CompletableFuture<List<Part>> giveUp(List<Part> open, String reason) {
        open.forEach(part -> part.last = Answer.none("", false, reason));
        return completedFuture(parts);
    }

    private CompletableFuture<List<Part>> attempt(List<Part> open) {
        if (call.isAborted()) {
            return giveUp(open, call.abortReason());
        }
        Map<String, String> headers;
        try {
            headers = call.headers();
        } catch (RuntimeException noToken) {
            return ended(open, Collections.nCopies(open.size(), Answer.of("", false, noToken)));
        }
        Part first = open.get(0);
        long patienceNanos = first.attempts.patienceNanos(System.nanoTime());
        if (patienceNanos == 0) {
            return completedFuture(parts);
        }
        // A shared batch, which is always a first attempt, chooses its node later and on another thread.
        Supplier<String> node = first.wasSent
                ? () -> first.attempts.node(nodes.nextOrder())
                : () -> nodes.nextOrder().get(0);
        CompletableFuture<List<Answer>> sent = sender.send(open, node, headers, patienceNanos);
        return call.await(sent, () -> {
                    sent.cancel(true);
                    return Collections.nCopies(open.size(), Answer.none("", true, call.abortReason()));
                })
                .thenCompose(answers -> ended(open, answers));
    }

    private CompletableFuture<List<Part>> ended(List<Part> open, List<Answer> answers) {
        List<Part> again = new ArrayList<>();
        long pauseNanos = 0;
        for (int i = 0; i < open.size(); i++) {
            Part part = open.get(i);
            if (part.ended(answers.get(i))) {
                again.add(part);
                double random = ThreadLocalRandom.current().nextDouble();
                pauseNanos = Math.max(
                        pauseNanos, part.attempts.pauseNanos(nodes.urls().size(), random));
            }
        }
        if (again.isEmpty() || again.get(0).attempts.patienceNanos(System.nanoTime() + pauseNanos) == 0) {
            return completedFuture(parts);
        }
        return call.pause(pauseNanos).thenCompose(any -> attempt(again));
    }
}
