package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.gramme.client.routing.Router;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@link Gramme#isReady}. It asks one node, and asks the next as well if there is no positive answer within
 * 100 ms. So a healthy cluster gets a single request.
 */
final class Readiness {
    private static final long PROBE_NANOS = 1_000_000_000;
    private static final long HEDGE_NANOS = 100_000_000;

    private Readiness() {}

    static Task<Boolean> probe(Requests requests, Router router) {
        return new Task<>("isReady", "", call -> isAnyReady(call, requests, router.order()));
    }

    private static CompletableFuture<Boolean> isAnyReady(Call call, Requests requests, List<String> nodes) {
        CompletableFuture<Boolean> first = requests.probe(call, nodes.get(0), "/q/health/ready", PROBE_NANOS)
                .thenApply(answer -> answer.status() == 200);
        if (nodes.size() == 1) {
            return first;
        }
        CompletableFuture<Boolean> others = CompletableFuture.anyOf(first, call.pause(HEDGE_NANOS))
                .thenCompose(any ->
                        first.getNow(false) ? first : isAnyReady(call, requests, nodes.subList(1, nodes.size())));
        return first.applyToEither(others, isReady -> isReady)
                .thenCompose(
                        isReady -> isReady ? completedFuture(true) : first.thenCombine(others, Boolean::logicalOr));
    }
}
