package dev.gramme.http.dynamodb;

import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Lets the tasks for one key run one after the other, so that they do not undo each other's work. Thread-safe. */
final class Turns<K> {
    /** By key, the end of the last task that runs or waits. */
    private final Map<K, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

    /** The task runs on the caller's event loop. Its subscriber must not cancel it. */
    <T> Uni<T> run(K key, Supplier<Uni<T>> task) {
        return Uni.createFrom().deferred(() -> {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            CompletableFuture<Void> before = last.put(key, ended);
            Context caller = Objects.requireNonNull(Vertx.currentContext());
            Uni<Void> turn = before == null
                    ? Uni.createFrom().voidItem()
                    : Uni.createFrom()
                            .completionStage(before)
                            .emitOn(next -> caller.runOnContext(ignored -> next.run()));
            return turn.chain(task::get).onTermination().invoke(() -> {
                last.remove(key, ended);
                ended.complete(null);
            });
        });
    }
}
