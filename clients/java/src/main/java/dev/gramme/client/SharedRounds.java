package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.gramme.client.transport.Answer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Combines concurrent calls on one subject, which would otherwise compete at the nodes. One round of requests is in
 * flight at a time, and the next one answers all who have arrived meanwhile. A lone call never waits. Thread-safe.
 *
 * @param <Q> what a caller asks for
 * @param <A> what it gets
 */
final class SharedRounds<Q, A> {
    private static final Set<String> TRACING = Set.of("traceparent", "tracestate", "baggage");

    /** Returns an answer for each question, in their order. */
    interface Round<Q, A> {
        CompletableFuture<List<A>> run(Call sender, List<Q> questions);
    }

    /** No call is sent with another user's credentials. */
    private record Lane(String subject, Map<String, String> headers) {}

    private record Waiter<Q, A>(Call sender, Q question, CompletableFuture<A> answer) {}

    private final long timeoutNanos;
    /** Has an entry while a round is in flight, with the waiters for the next one. */
    private final Map<Lane, Set<Waiter<Q, A>>> lanes = new HashMap<>();

    SharedRounds(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** @param sender a detached copy of {@code call}, because a round must outlive a caller that gives up */
    CompletableFuture<A> join(Call call, Call sender, String subject, Q question, Round<Q, A> round) {
        if (call.isAborted()) {
            throw notSent(subject, call.abortReason());
        }
        Lane lane = laneOf(subject, sender);
        Waiter<Q, A> waiter = new Waiter<>(sender, question, new CompletableFuture<>());
        CompletableFuture<Boolean> hasEnded = waiter.answer.handle((answer, failure) -> true);
        if (enqueue(lane, waiter)) {
            runNext(lane, round);
        } else {
            hasEnded.completeOnTimeout(false, timeoutNanos, TimeUnit.NANOSECONDS);
        }
        return call.await(hasEnded, () -> false).thenCompose(any -> {
            if (!waiter.answer.isDone()) {
                String reason = call.isAborted() ? call.abortReason() : "no node has answered within the timeout";
                waiter.answer.completeExceptionally(
                        withdraw(lane, waiter)
                                ? notSent(subject, reason)
                                : new OutcomeUnknownException(subject + ": " + reason, "", null));
            }
            return waiter.answer;
        });
    }

    private static Lane laneOf(String subject, Call sender) {
        try {
            Map<String, String> headers = new HashMap<>(sender.headers());
            headers.keySet().removeAll(TRACING);
            return new Lane(subject, headers);
        } catch (RuntimeException noToken) {
            throw new RequestFailedException(subject + ": " + noToken, Answer.of("", false, noToken));
        }
    }

    private void runNext(Lane lane, Round<Q, A> round) {
        List<Waiter<Q, A>> waiters = takeAll(lane);
        if (waiters.isEmpty()) {
            return;
        }
        Call sender = waiters.get(0).sender;
        CompletableFuture.allOf(waiters.stream().map(Waiter::answer).toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> sender.abort("cancelled"));
        completedFuture(waiters.stream().map(Waiter::question).toList())
                .thenCompose(questions -> round.run(sender, questions))
                .whenComplete((answers, failure) -> {
                    runNext(lane, round);
                    for (int i = 0; i < waiters.size(); i++) {
                        if (failure == null) {
                            waiters.get(i).answer.complete(answers.get(i));
                        } else {
                            waiters.get(i).answer.completeExceptionally(failure);
                        }
                    }
                });
    }

    /** Returns whether the lane was idle. */
    private synchronized boolean enqueue(Lane lane, Waiter<Q, A> waiter) {
        boolean isIdle = !lanes.containsKey(lane);
        lanes.computeIfAbsent(lane, first -> new LinkedHashSet<>()).add(waiter);
        return isIdle;
    }

    private synchronized boolean withdraw(Lane lane, Waiter<Q, A> waiter) {
        return lanes.containsKey(lane) && lanes.get(lane).remove(waiter);
    }

    private synchronized List<Waiter<Q, A>> takeAll(Lane lane) {
        List<Waiter<Q, A>> waiters = List.copyOf(Objects.requireNonNull(lanes.remove(lane)));
        if (!waiters.isEmpty()) {
            lanes.put(lane, new LinkedHashSet<>());
        }
        return waiters;
    }

    private static RequestFailedException notSent(String subject, String reason) {
        return new RequestFailedException(subject + ": " + reason, Answer.none("", false, reason));
    }
}
