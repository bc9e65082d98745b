package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.gramme.client.routing.Hedging;
import dev.gramme.client.routing.Router;
import dev.gramme.client.transport.Answer;
import dev.gramme.client.transport.Timeouts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One attempt with its {@linkplain Hedging hedges}. It ends when a copy has a decisive answer, or when all have ended.
 * Copies that lose are left to finish, which keeps their connections and shows how slow their nodes are. One step runs
 * at a time, so it needs no locks.
 */
final class Race {
    private static final int MAX_COPIES = 4;

    /** A request that has waited this long is hedged even if the other nodes seem slow too. */
    private static final long MAX_STALL_NANOS = 100_000_000;

    interface Sender {
        /** Sends a copy, and returns an answer for each of the request's parts. See {@link Timeouts}. */
        CompletableFuture<List<Answer>> send(String node, long maxIdleNanos);
    }

    private record Copy(String node, boolean isFirst, long sentNanos, CompletableFuture<List<Answer>> answers) {}

    private final Call call;
    private final Router router;
    private final Hedging hedging;
    private final Routing routing;
    private final int parts;
    private final Sender sender;
    private final CompletableFuture<Boolean> overtaken;
    private final List<String> asked = new ArrayList<>();
    private final List<Copy> inFlight = new ArrayList<>();
    private final List<List<Answer>> ended = new ArrayList<>();
    private long delayNanos;
    private long stallEndNanos;
    private long lastHedgeNanos;

    /** @param overtaken ends the race when an earlier attempt has got its answer after all */
    Race(
            Call call,
            Router router,
            Hedging hedging,
            Routing routing,
            int parts,
            Sender sender,
            CompletableFuture<Boolean> overtaken) {
        this.call = call;
        this.router = router;
        this.hedging = hedging;
        this.routing = routing;
        this.parts = parts;
        this.sender = sender;
        this.overtaken = overtaken;
    }

    /**
     * Returns the answers to all copies. One that is still in flight counts as lost.
     *
     * @param hedgeDelayNanos 0 for no hedges
     */
    CompletableFuture<List<List<Answer>>> run(String node, long hedgeDelayNanos, long attemptNanos) {
        delayNanos = hedgeDelayNanos;
        stallEndNanos = System.nanoTime() + Math.min(MAX_STALL_NANOS, attemptNanos / 4);
        lastHedgeNanos = System.nanoTime() + attemptNanos / 2;
        send(node);
        return await(delayNanos);
    }

    private void send(String node) {
        // If a load balancer has forgotten the first copy's connection, it has forgotten the idle ones too.
        long maxIdleNanos =
                asked.contains(node) ? System.nanoTime() - inFlight.get(0).sentNanos : Timeouts.ANY_CONNECTION;
        asked.add(node);
        Copy copy = new Copy(node, asked.size() == 1, System.nanoTime(), sender.send(node, maxIdleNanos));
        copy.answers.whenComplete(
                (answers, cancelled) -> router.healthOf(node).ended(copy.sentNanos, System.nanoTime()));
        inFlight.add(copy);
    }

    private CompletableFuture<List<List<Answer>>> await(long waitNanos) {
        CompletableFuture<Long> woken = new CompletableFuture<>();
        Runnable wake = () -> woken.complete(System.nanoTime());
        overtaken.thenRun(wake);
        for (Copy copy : inFlight) {
            copy.answers.thenRun(wake);
        }
        if (waitNanos > 0 && asked.size() < MAX_COPIES) {
            call.loop().completeOnTimeout(woken, System.nanoTime() + waitNanos, waitNanos);
        }
        return call.await(woken, System::nanoTime).thenCompose(wokenNanos -> step(wokenNanos, waitNanos));
    }

    private CompletableFuture<List<List<Answer>>> step(long wokenNanos, long waitNanos) {
        Copy done = takeEnded();
        if (done != null) {
            List<Answer> answers = done.answers.join();
            ended.add(answers);
            if (answers.get(0).status() < 500) {
                hedging.measured(routing.kind(), wokenNanos - done.sentNanos);
            }
            if (inFlight.isEmpty() && needsReminder(done)) {
                // The caller does not wait for a reminder.
                var unused = sender.send(done.node, Timeouts.ANY_CONNECTION);
            }
            return inFlight.isEmpty()
                    ? completedFuture(ended)
                    : isDecisive(answers).thenCompose(wins -> wins ? wonBy(done) : await(waitNanos));
        }
        if (call.isAborted() || overtaken.isDone()) {
            inFlight.forEach(copy -> copy.answers.cancel(true));
            return end(call.isAborted() ? call.abortReason() : "an earlier attempt has been answered");
        }
        inFlight.forEach(copy -> router.healthOf(copy.node).overdue(copy.sentNanos));
        if (System.nanoTime() - lastHedgeNanos > 0) {
            return await(0);
        }
        Optional<String> next = router.hedgeFor(routing.path(), asked);
        long stallLeftNanos = stallEndNanos - System.nanoTime();
        if (stallLeftNanos > 0 && next.isPresent() && !mayHelp(next.get())) {
            return await(Math.min(2 * waitNanos, stallLeftNanos));
        }
        if (next.isPresent() && hedging.hedges.trySpend()) {
            send(next.get());
            call.hedged();
        }
        return await(2 * Math.max(waitNanos, delayNanos));
    }

    /**
     * False if the whole cluster seems to stall, which hedges would only prolong: this node is as slow as the first, or
     * an earlier hedge is.
     */
    private boolean mayHelp(String node) {
        long sentNanos = inFlight.get(0).sentNanos;
        long nowNanos = System.nanoTime();
        boolean isLoadBalancer = asked.contains(node);
        return isLoadBalancer || (inFlight.size() == 1 && !router.healthOf(node).isAsSlow(sentNanos, nowNanos));
    }

    private @Nullable Copy takeEnded() {
        for (int i = 0; i < inFlight.size(); i++) {
            if (inFlight.get(i).answers.isDone()) {
                return inFlight.remove(i);
            }
        }
        return null;
    }

    private CompletableFuture<Boolean> isDecisive(List<Answer> answers) {
        if (answers.stream().allMatch(routing::isDecidedBy)) {
            return completedFuture(true);
        }
        return answers.stream().allMatch(answer -> answer.status() == 409 || answer.status() == 412)
                ? routing.isStrong().get().exceptionally(unknown -> false)
                : completedFuture(false);
    }

    /** If the request itself is slow, as when it waits for a lock, all copies end together, and no node is to blame. */
    private CompletableFuture<List<List<Answer>>> wonBy(Copy winner) {
        for (Copy loser : inFlight) {
            if (loser.sentNanos - winner.sentNanos < 0) {
                loser.answers
                        .thenApply(answers -> false)
                        .completeOnTimeout(true, 2 * delayNanos, TimeUnit.NANOSECONDS)
                        .thenAccept(isFarBehind -> {
                            if (isFarBehind) {
                                router.healthOf(loser.node).fellBehind(System.nanoTime());
                            }
                        });
            }
        }
        if (isFirstOfDatedWrite(winner)) {
            remindUnlessAnswered(winner);
        }
        return end("another node has answered first");
    }

    /**
     * A key remembers a write for longer once it has seen a second attempt. If the first has won and the hedge stays
     * silent, the winner gets one, so that the hedge is recognised whenever it turns up.
     */
    private void remindUnlessAnswered(Copy winner) {
        inFlight.get(0)
                .answers
                .thenApply(answers -> answers.get(0).status() < 300)
                .completeOnTimeout(false, delayNanos, TimeUnit.NANOSECONDS)
                .thenCompose(isStored -> isStored ? winner.answers : sender.send(winner.node, Timeouts.ANY_CONNECTION));
    }

    private boolean isFirstOfDatedWrite(Copy copy) {
        return copy.isFirst
                && (routing.copies() == Routing.Copies.DATED || routing.copies() == Routing.Copies.DATED_WITH_RESULT);
    }

    /** Whether the first copy has won after a hedge that may be stored has ended without an outcome. */
    private boolean needsReminder(Copy last) {
        return ended.size() > 1
                && isFirstOfDatedWrite(last)
                && last.answers.join().stream().allMatch(routing::isDecidedBy)
                && ended.stream()
                        .map(answers -> answers.get(0).status())
                        .anyMatch(status -> status == 0 || status >= 500);
    }

    private CompletableFuture<List<List<Answer>>> end(String reason) {
        inFlight.forEach(copy -> ended.add(Collections.nCopies(parts, Answer.none(copy.node, true, reason))));
        return completedFuture(ended);
    }
}
