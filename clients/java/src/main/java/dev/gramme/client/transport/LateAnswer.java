package dev.gramme.client.transport;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The response to a request that already counts as lost. A client can't tell a dead connection from a slow node, so it
 * both tries again and keeps listening.
 *
 * @param answers for all operations of the request. It completes by the request's deadline, and never fails
 * @param index of this operation
 * @param abandon closes the connection, unless other operations still wait for it
 */
public record LateAnswer(CompletableFuture<List<Answer>> answers, int index, Runnable abandon) {
    /** Splits a response into the answers to its operations, and does the same for one that may still follow. */
    public static List<Answer> split(Answer whole, Function<Answer, List<Answer>> splitter) {
        List<Answer> parts = splitter.apply(whole);
        LateAnswer late = whole.pending();
        if (late == null) {
            return parts;
        }
        CompletableFuture<List<Answer>> all =
                late.answers.thenApply(only -> splitter.apply(only.get(0))).exceptionally(unreadable -> parts);
        AtomicInteger waiting = new AtomicInteger(parts.size());
        Runnable leave = () -> {
            if (waiting.decrementAndGet() == 0) {
                late.abandon.run();
            }
        };
        return IntStream.range(0, parts.size())
                .mapToObj(i -> parts.get(i).followedBy(new LateAnswer(all, i, leave)))
                .toList();
    }
}
