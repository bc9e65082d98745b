package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Lines up a client's waiters for each lock, so that only the first of them polls the cluster. Thread-safe. */
final class WaitingLines {
    private final Map<String, Set<CompletableFuture<Boolean>>> lines = new HashMap<>();

    /** Returns the waiter's turn, which completes when all earlier waiters have left. */
    synchronized CompletableFuture<Boolean> join(String lock) {
        Set<CompletableFuture<Boolean>> line = lines.computeIfAbsent(lock, first -> new LinkedHashSet<>());
        CompletableFuture<Boolean> turn = line.isEmpty() ? completedFuture(true) : new CompletableFuture<>();
        line.add(turn);
        return turn;
    }

    void leave(String lock, CompletableFuture<Boolean> turn) {
        turn.complete(false);
        firstWithout(lock, turn).ifPresent(next -> next.complete(true));
    }

    private synchronized Optional<CompletableFuture<Boolean>> firstWithout(
            String lock, CompletableFuture<Boolean> turn) {
        Set<CompletableFuture<Boolean>> line = Objects.requireNonNull(lines.get(lock));
        line.remove(turn);
        if (line.isEmpty()) {
            lines.remove(lock);
        }
        return line.stream().findFirst();
    }
}
