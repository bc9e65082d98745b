package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.Values;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.IntSummaryStatistics;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares strong writes with plain ones, and transactions over two keys with single strong writes, in {@link
 * RequestBlocks}. Then it lets many clients compete for a few accounts.
 *
 * <p>Start it by hand, after {@code mvn package -DskipTests}:
 *
 * <pre>mvn -Dit.test=TransactionMeasurement failsafe:integration-test</pre>
 *
 * <p>The figures are printed and written to {@code target/figures/transactions.md}. System properties: {@code
 * gramme.transactions.requests}, the requests in each block (3,000), {@code gramme.transactions.pairs}, the number of
 * pairs (5), and {@code gramme.transactions.seconds}, the time of the competition (8).
 */
class TransactionMeasurement {
    private static final int REQUESTS = Integer.getInteger("gramme.transactions.requests", 3_000);
    private static final int PAIRS = Integer.getInteger("gramme.transactions.pairs", 5);
    private static final int SECONDS = Integer.getInteger("gramme.transactions.seconds", 8);
    private static final int ACCOUNTS = 10_000;
    private static final int HOT_ACCOUNTS = 4;
    private static final int HOT_CLIENTS = 32;
    private static final int WARM_UP_CLIENTS = 6;
    private static final String CHANGE = "{\"increment\":{\"/sum\":%d}}";
    private static final String VALUE = Values.quoted("x".repeat(1_022));

    @TempDir
    private Path directory;

    @Test
    void compare_transactions_with_single_writes() {
        try (TestCluster cluster = TestCluster.start(Program.own(), directory, id -> Place.onLoopback(), 3);
                RequestBlocks blocks = new RequestBlocks(cluster, REQUESTS, PAIRS, () -> {})) {
            Members.awaitAllUp(cluster);
            Members.awaitComplete(cluster);
            blocks.prepare(RequestBlocks.putJson("/v1/buckets/bank", "{\"consistency\":\"strong\"}"));
            blocks.prepare(RequestBlocks.putJson("/v1/buckets/plain", "{\"conflictPolicy\":\"last-write-wins\"}"));
            Awaitility.await()
                    .until(() -> cluster.nodes().stream()
                            .allMatch(node -> node.post("/v1/transactions", transfer(ACCOUNTS))
                                            .statusCode()
                                    == 200));
            // Cold nodes miss deadlines under the full load.
            System.out.print(compete(cluster, WARM_UP_CLIENTS, ACCOUNTS, (Program.isNative() ? 1 : 8) * SECONDS));
            String writes = blocks.compare("strong write, plain write", i -> put("bank", i), i -> put("plain", i));
            String transactions = blocks.compare(
                    "transaction over two of " + ACCOUNTS + " accounts, strong write",
                    i -> RequestBlocks.to("/v1/transactions")
                            .POST(HttpRequest.BodyPublishers.ofString(transfer(ACCOUNTS))),
                    i -> RequestBlocks.to(
                                    "/v1/kv/bank/" + ThreadLocalRandom.current().nextInt(ACCOUNTS))
                            .header("Content-Type", "application/json")
                            .method("PATCH", HttpRequest.BodyPublishers.ofString(CHANGE.formatted(1))));
            Figures.show(
                    "transactions",
                    "| requests | first/s | second/s | ratio |\n|---|---|---|---|\n" + writes + transactions
                            + compete(cluster, HOT_CLIENTS, HOT_ACCOUNTS, SECONDS));
        }
    }

    private static HttpRequest.Builder put(String bucket, int number) {
        return RequestBlocks.putJson("/v1/kv/" + bucket + "/value-" + number % ACCOUNTS, VALUE);
    }

    private static String transfer(int accounts) {
        return ThreadLocalRandom.current()
                .ints(0, accounts)
                .distinct()
                .limit(2)
                .mapToObj(key -> "{\"op\":\"patch\",\"bucket\":\"bank\",\"key\":\"" + key + "\",\"json\":"
                        + CHANGE.formatted(1) + "}")
                .toList()
                .toString();
    }

    private static String compete(TestCluster cluster, int count, int accounts, int seconds) {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        int[] committed = new int[count];
        AtomicInteger failed = new AtomicInteger();
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, count)
                    .forEach(client -> clients.execute(() -> {
                        while (System.nanoTime() < endNanos) {
                            if (cluster.node(1 + client % 3)
                                            .post("/v1/transactions", transfer(accounts))
                                            .statusCode()
                                    == 200) {
                                committed[client]++;
                            } else {
                                failed.incrementAndGet();
                            }
                        }
                    }));
        }
        IntSummaryStatistics each = IntStream.of(committed).summaryStatistics();
        assertThat(each.getMin()).as("commits of the slowest client").isPositive();
        return String.format(
                Locale.ROOT,
                "%n%d clients on %d accounts for %d s: %d transactions/s, %d to %d for each client, %d failed%n",
                count,
                accounts,
                seconds,
                each.getSum() / seconds,
                each.getMin(),
                each.getMax(),
                failed.get());
    }
}
