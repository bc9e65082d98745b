package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The retry loop of one HTTP request: it sends, records the answers, pauses and sends again, as {@link Attempts}
 * decides. Each attempt is a {@link Race}.
 *
 * <p>Each operation of a batch is a {@link Part} with its own attempts, and only the parts that are still
 * <em>open</em>, without a final answer, are sent again. One step runs at a time, so it needs no locks.
 */
final class Retries {
    interface Sender {
        /**
         * Sends these parts in one request, and returns an answer for each. Cancelling the result ends the request.
         *
         * @param dates see {@link WriteDates#next}; empty unless this is a write that may be hedged
         */
        CompletableFuture<List<Answer>> send(
                List<Part> open, String node, String dates, Map<String, String> headers, long patienceNanos);
    }

    /** A request or operation, and its attempts so far. */
    static final class Part {
        private static final Answer NOT_SENT = Answer.none("", false, "not sent before the timeout");

        private final int index;
        private final Attempts attempts;
        private Answer last = NOT_SENT;

        private Part(int index, Attempts attempts) {
            this.index = index;
            this.attempts = attempts;
        }

        int index() {
            return index;
        }

        /** Records the answers to all copies, the most telling one last, and returns whether to try again. */
        private boolean ended(Stream<Answer> copies) {
            boolean isOpen = true;
            for (Answer answer :
                    copies.sorted(Comparator.comparingInt(Part::weight)).toList()) {
                isOpen = ended(answer);
            }
            return isOpen;
        }

        private static int weight(Answer answer) {
            if (answer.isLate() || Attempts.isWorthRetrying(answer.status())) {
                return 0;
            }
            return answer.status() == 200 ? 3 : answer.status() <= 300 ? 2 : 1;
        }

        private boolean ended(Answer answer) {
            last = answer;
            if (answer.isLate()) {
                // A write that can start over does so at once, and may ask the same node.
                return !attempts.mayHaveActed() || attempts.ended(answer.node(), 503, "failed", 0);
            }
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

    /** For a kind of request that has not been measured yet. */
    private static final long FIRST_DELAY_NANOS = 250_000_000;

    private static final int MAX_RESTARTS = 2;

    private final Call call;
    private final Router router;
    private final Hedging hedging;
    private final Routing routing;
    private final Sender sender;
    private final List<Part> parts;
    private @Nullable WriteDates dates;
    /** How often nodes have refused the dates. */
    private int restarts;

    private int nodeCount = 1;

    Retries(
            Call call,
            Router router,
            Hedging hedging,
            Routing routing,
            int count,
            Supplier<Attempts> attempts,
            Sender sender) {
        this.call = call;
        this.router = router;
        this.hedging = hedging;
        this.routing = routing;
        this.sender = sender;
        this.parts = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            parts.add(new Part(i, attempts.get()));
        }
    }

    /** Returns all parts once none is worth another attempt. */
    CompletableFuture<List<Part>> run() {
        hedging.began();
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
            return ended(open, List.of(Collections.nCopies(open.size(), Answer.of("", false, noToken))));
        }
        Part first = open.get(0);
        long patienceNanos = first.attempts.patienceNanos(System.nanoTime());
        if (patienceNanos <= 0) {
            return completedFuture(parts);
        }
        List<String> order = router.order(routing.path(), routing.copies() != Routing.Copies.READ || parts.size() > 1);
        nodeCount = order.size();
        long delayNanos = hedgeDelayNanos(patienceNanos);
        if (routing.copies().needDates()) {
            if (!mayHaveActed(open)) {
                dates = newDates(delayNanos);
            }
            delayNanos = dates == null ? 0 : delayNanos;
        }
        Function<String, CompletableFuture<List<Answer>>> toNode = node -> {
            long nowNanos = System.nanoTime();
            long leftNanos = Math.max(1, Math.min(patienceNanos, first.attempts.leftNanos(nowNanos)));
            return sender.send(open, node, dates == null ? "" : dates.next(nowNanos), headers, leftNanos);
        };
        return new Race(call, router, hedging, routing, open.size(), toNode)
                .run(first.attempts.node(order), delayNanos, patienceNanos)
                .thenCompose(copies -> ended(open, copies));
    }

    private static boolean mayHaveActed(List<Part> open) {
        for (Part part : open) {
            if (part.attempts.mayHaveActed()) {
                return true;
            }
        }
        return false;
    }

    /** Returns 0 if the attempt is not hedged. */
    private long hedgeDelayNanos(long patienceNanos) {
        KnownRing ring = router.ring();

        if (!hedging.isEnabled || !routing.copies().areSafeIn(ring) || ring.size() == 1 || restarts >= MAX_RESTARTS) {
            return 0;
        }
        long usualNanos = hedging.delayNanos(routing.kind());
        long delayNanos = (usualNanos == 0 && ring.size() > 0 ? FIRST_DELAY_NANOS : usualNanos) << restarts;
        return delayNanos < patienceNanos / 2 ? delayNanos : 0;
    }

    /** Returns null if the write can't be hedged. A node then has no reason to refuse it as late. */
    private @Nullable WriteDates newDates(long delayNanos) {
        long nowNanos = System.nanoTime();
        long clusterMillis = router.clusterMillis(nowNanos);
        return delayNanos == 0 || clusterMillis == 0 || hedging.restarts.isEmpty()
                ? null
                : new WriteDates(clusterMillis, delayNanos, nowNanos);
    }

    private CompletableFuture<List<Part>> ended(List<Part> open, List<List<Answer>> copies) {
        List<Part> again = new ArrayList<>();
        long pauseNanos = 0;
        for (int i = 0; i < open.size(); i++) {
            Part part = open.get(i);
            int index = i;
            boolean isOpen = copies.size() == 1
                    ? part.ended(copies.get(0).get(index))
                    : part.ended(copies.stream().map(answers -> answers.get(index)));
            if (isOpen) {
                again.add(part);
                double random = ThreadLocalRandom.current().nextDouble();
                pauseNanos = Math.max(pauseNanos, part.attempts.pauseNanos(nodeCount, random));
            }
        }
        if (again.isEmpty()) {
            return completedFuture(parts);
        }
        if (dates != null && mayHaveActed(again)) {
            pauseNanos = Math.max(pauseNanos, dates.waitNanos(System.nanoTime()));
        } else if (again.stream().anyMatch(part -> part.last.isLate())) {
            restarts += hedging.restarts.trySpend() ? 1 : MAX_RESTARTS;
        }
        if (again.get(0).attempts.patienceNanos(System.nanoTime() + pauseNanos) == 0) {
            return completedFuture(parts);
        }
        return call.pause(pauseNanos).thenCompose(any -> attempt(again));
    }
}
