package dev.gramme.client.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.gramme.client.transport.Answer;
import dev.gramme.client.transport.Exchange;
import dev.gramme.client.transport.HttpTransport;
import dev.gramme.client.transport.Request;
import dev.gramme.client.transport.Timeouts;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Makes single attempts at single nodes, and tells {@link NodeList} which of them are silent. Thread-safe. */
final class NodeRequests {
    private final NodeList nodes;
    private final HttpTransport transport;
    private final Map<String, String> ofClient = new HashMap<>();

    NodeRequests(NodeList nodes, HttpTransport transport, boolean asksForRing) {
        this.nodes = nodes;
        this.transport = transport;
        if (asksForRing) {
            ofClient.put("Gramme-Ring", "?");
        }
        if (!nodes.basicAuthorization().isEmpty()) {
            ofClient.put("Authorization", nodes.basicAuthorization());
        }
    }

    /** The result never fails, and cancelling it closes the connection. {@code reader} must not block. */
    <V> CompletableFuture<V> send(
            String url, Request request, Map<String, String> headers, Timeouts timeouts, Function<Answer, V> reader) {
        nodes.asking(url);
        Exchange exchange;
        try {
            exchange = transport.send(url, request, ofClient, headers, timeouts);
        } catch (RuntimeException notSent) {
            return completedFuture(reader.apply(Answer.of(url, false, notSent)));
        }
        CompletableFuture<V> result = exchange.answer.thenApply(answer -> {
            nodes.ended(url, answer.cause() == null);
            return reader.apply(answer);
        });
        result.whenComplete((value, cancelled) -> {
            if (cancelled != null) {
                exchange.fail(cancelled);
            }
        });
        return result;
    }
}
