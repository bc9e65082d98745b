package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Transactions that compete for the locks of two accounts. Each must count once, wherever it is retried. */
public final class Transfers {
    private static final String TRANSFER = """
            [{"op":"patch","bucket":"bank","key":"ann","json":{"increment":{"/sum":-1}}},
             {"op":"patch","bucket":"bank","key":"bob","json":{"increment":{"/sum":1}}}]
            """;
    private static final int QUEUED = 8;

    private int begun;

    /** Creates the accounts. */
    public Transfers(TestNode node) {
        Values.ok(node.put("/v1/buckets/bank", "{\"consistency\":\"strong\"}", "Content-Type", "application/json"));
        for (String account : List.of("ann", "bob")) {
            Values.ok(node.put("/v1/kv/bank/" + account, "{\"sum\":0}", "Content-Type", "application/json"));
        }
    }

    /** Runs a transfer at each node at the same time, retries all transfers so far, and checks the balances. */
    public void runAndCheck(List<TestNode> nodes) {
        nodes.stream().map(this::begin).toList().forEach(CompletableFuture::join);
        for (int i = 0; i < begun; i++) {
            int number = i;
            Values.ok(Retries.untilAnswered(() -> send(nodes.get((number + 1) % nodes.size()), number)));
        }
        for (TestNode node : nodes) {
            assertThat(Values.of(node.get("/v1/kv/bank/ann"))).containsExactly("{\"sum\":" + -begun + "}");
            assertThat(Values.of(node.get("/v1/kv/bank/bob"))).containsExactly("{\"sum\":" + begun + "}");
        }
    }

    /** Kills the node while its transfers hold the locks or wait for them, so that other nodes must finish them. */
    public void killCoordinator(TestNode node) throws InterruptedException {
        List<CompletableFuture<HttpResponse<String>>> queued = new ArrayList<>();
        for (int i = 0; i < QUEUED; i++) {
            queued.add(begin(node));
        }
        CompletableFuture.anyOf(queued.toArray(CompletableFuture[]::new)).join();
        node.kill9();
    }

    private CompletableFuture<HttpResponse<String>> begin(TestNode node) {
        int number = begun++;
        return CompletableFuture.supplyAsync(() -> send(node, number), Thread::startVirtualThread);
    }

    private static HttpResponse<String> send(TestNode node, int number) {
        return node.send(
                "/v1/transactions",
                request -> request.header("Idempotency-Key", "transfer-" + number)
                        .POST(HttpRequest.BodyPublishers.ofString(TRANSFER)));
    }
}
