package dev.gramme.http.client;

import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Passes requests on to a real node, and lets a test refuse them, or hold back or lose their responses. */
final class Gateway implements AutoCloseable {
    private static final Pattern PASSED =
            Pattern.compile("(?i)gramme-(ttl|expires|context)|if-.*|etag|prefer|idempotency-key|content-type");

    private final FakeNode front = new FakeNode();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String node;
    volatile boolean isDown;
    volatile UnaryOperator<Reply> afterWrite = reply -> reply;

    Gateway(String node) throws IOException {
        this.node = node;
        front.answering(this::pass).batches = this::pass;
    }

    String url() {
        return front.url();
    }

    private Reply pass(FakeNode.Asked asked) {
        if (isDown) {
            return Reply.problem(503, "unavailable", "failed");
        }
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node + asked.uri()))
                .method(asked.method(), HttpRequest.BodyPublishers.ofString(asked.body()));
        asked.headers().keySet().stream()
                .filter(PASSED.asMatchPredicate())
                .forEach(name -> request.header(name, asked.header(name)));
        HttpResponse<String> response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
        Map<String, List<String>> headers = response.headers().map();
        Reply reply = new Reply(
                response.statusCode(),
                "application/json",
                response.body(),
                headers.keySet().stream()
                        .filter(PASSED.asMatchPredicate())
                        .map(name -> name + ':' + headers.get(name).getFirst())
                        .toList());
        return asked.method().equals("GET") ? reply : afterWrite.apply(reply);
    }

    @Override
    public void close() {
        front.close();
        http.shutdownNow();
    }
}
