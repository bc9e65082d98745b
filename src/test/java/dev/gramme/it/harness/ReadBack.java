package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Checks that every node returns the last acknowledged value of every key. */
public final class ReadBack {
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
        String last = "";
        for (int attempt = 0; attempt < Retries.MAX_ATTEMPTS; attempt++) {
            try {
                HttpResponse<String> read = node.get("/v1/kv/load/" + each.key() + query);
                last = read.statusCode() + " " + AcknowledgedKey.shortened(read.body());
                if (Retries.reason(read).isEmpty()) {
                    if (each.match(Values.of(read)) != AcknowledgedKey.Match.EXACT) {
                        wrong.add(node.id() + " answers " + last + " for " + each);
                    }
                    return;
                }
            } catch (UncheckedIOException e) {
                last = e.toString();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Retries.pauseMillis(attempt + 1)));
        }
        wrong.add(each.key() + " can't be read at " + node.id() + ": " + last);
    }
}
