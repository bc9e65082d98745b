package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.clients.RetryingClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/** Checks that every node returns the last acknowledged value of every key. */
public final class ReadBack {
    private static final RetryingClient CLIENT =
            RetryingClient.upTo(Retries.MAX_ATTEMPTS, Duration.ofSeconds(15)).overHttp2();
    private static final int READERS = 24;
    private static final int MAX_SHOWN = 10;

    private ReadBack() {}

    /** @param query the query of each read, such as {@code ?r=2} */
    public static void everywhere(List<TestNode> nodes, List<AcknowledgedKey> expected, String query)
            throws InterruptedException {
        assertThat(expected).isNotEmpty();
        Queue<String> wrong = new ConcurrentLinkedQueue<>();
        Semaphore turns = new Semaphore(READERS);
        try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (AcknowledgedKey each : expected) {
                for (TestNode node : nodes) {
                    turns.acquire();
                    readers.execute(() -> {
                        try {
                            check(node, each, query, wrong);
                        } finally {
                            turns.release();
                        }
                    });
                }
            }
        }
        List<String> shown = new ArrayList<>(wrong).subList(0, Math.min(MAX_SHOWN, wrong.size()));
        assertThat(wrong.size())
                .as(
                        "wrong reads of %d keys at %d nodes with %s, for example %s",
                        expected.size(), nodes.size(), query, shown)
                .isZero();
    }

    private static void check(TestNode node, AcknowledgedKey each, String query, Queue<String> wrong) {
        try {
            HttpResponse<String> read =
                    CLIENT.send(retries -> node, "/v1/kv/load/" + each.key() + query, HttpRequest.Builder::GET);
            if (each.match(Values.of(read)) != AcknowledgedKey.Match.EXACT) {
                wrong.add(node.id() + " answers " + read.statusCode() + " " + AcknowledgedKey.shortened(read.body())
                        + " for " + each);
            }
        } catch (RuntimeException | AssertionError e) {
            wrong.add(each.key() + " can't be read at " + node.id() + ": " + e);
        }
    }
}
