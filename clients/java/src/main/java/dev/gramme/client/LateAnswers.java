package dev.gramme.client;

import dev.gramme.client.transport.Answer;
import dev.gramme.client.transport.LateAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The {@link LateAnswer}s that the parts of one request wait for. Not thread-safe. */
final class LateAnswers {
    private record Awaited(int part, LateAnswer late) {}

    private final List<Awaited> awaited = new ArrayList<>();
    private final Routing routing;

    LateAnswers(Routing routing) {
        this.routing = routing;
    }

    boolean isEmpty() {
        return awaited.isEmpty();
    }

    void watch(int part, Answer answer) {
        if (answer.pending() != null) {
            awaited.add(new Awaited(part, answer.pending()));
        }
    }

    /** Returns an answer that makes further attempts of this part needless. */
    Optional<Answer> verdict(int part) {
        return awaited.stream()
                .filter(each -> each.part == part)
                .flatMap(each -> verdictOf(each.late).stream())
                .findFirst();
    }

    private Optional<Answer> verdictOf(LateAnswer late) {
        return Optional.of(late.answers())
                .filter(CompletableFuture::isDone)
                .map(all -> all.join().get(late.index()))
                .filter(answer -> routing.isDecidedBy(answer)
                        || (answer.status() >= 400 && !answer.isLate() && !Attempts.isWorthRetrying(answer.status())));
    }

    /** Completes when any part has a {@link #verdict}. */
    CompletableFuture<Boolean> anyVerdict() {
        CompletableFuture<Boolean> any = new CompletableFuture<>();
        for (Awaited each : awaited) {
            each.late.answers().thenRun(() -> verdictOf(each.late).ifPresent(verdict -> any.complete(true)));
        }
        return any;
    }

    /** Like {@link #anyVerdict}, but also completes when no more answers can come. */
    CompletableFuture<Boolean> verdictOrEnd() {
        CompletableFuture<Boolean> any = anyVerdict();
        CompletableFuture.allOf(
                        awaited.stream().map(each -> each.late.answers()).toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> any.complete(false));
        return any;
    }

    void abandon(int part) {
        for (int i = awaited.size() - 1; i >= 0; i--) {
            if (awaited.get(i).part == part) {
                awaited.remove(i).late.abandon().run();
            }
        }
    }
}
