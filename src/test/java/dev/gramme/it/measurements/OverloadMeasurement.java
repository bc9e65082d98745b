package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Finds the highest rate of three nodes, offers three times as much, and compares the latency at a third of that rate
 * before the overload and ten seconds after it.
 *
 * <p>Start it by hand, after {@code ./gramme native}:
 *
 * <pre>mvn -Dit.test=OverloadMeasurement failsafe:integration-test</pre>
 *
 * <p>The figures are printed and written to {@code target/figures}. System properties: {@code gramme.overload.seconds},
 * the time of the overload (20), and {@code gramme.overload.connections} (3,000).
 */
class OverloadMeasurement {
    private static final int SECONDS = Integer.getInteger("gramme.overload.seconds", 20);
    private static final int CONNECTIONS = Integer.getInteger("gramme.overload.connections", 3_000);
    private static final int KEYS = 20_000;

    @TempDir
    private Path directory;

    private static int anyKey() {
        return ThreadLocalRandom.current().nextInt(KEYS);
    }

    private static String request(String start, String body) {
        return start + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    @Test
    void plain_writes() throws IOException {
        String value = "x".repeat(1_000);
        measure(
                "overload-writes",
                "{\"conflictPolicy\":\"last-write-wins\"}",
                () -> request("PUT /v1/kv/b/" + anyKey(), value));
    }

    @Test
    void transactions_with_a_history() throws IOException {
        String increment = "{\"op\":\"patch\",\"bucket\":\"b\",\"key\":\"%s\",\"json\":{\"increment\":{\"/sum\":1}}}";
        measure(
                "overload-transactions",
                "{\"consistency\":\"strong\",\"changes\":\"history\"}",
                () -> request(
                        "POST /v1/transactions",
                        List.of(increment.formatted("a" + anyKey()), increment.formatted("b" + anyKey()))
                                .toString()));
    }

    private void measure(String name, String properties, Supplier<String> requests) throws IOException {
        try (TestCluster cluster = TestCluster.start(Program.own(), directory, id -> Place.onLoopback(), 3);
                OfferedLoad load = new OfferedLoad(cluster.nodes(), CONNECTIONS, requests)) {
            Members.awaitComplete(cluster);
            assertThat(Retries.untilAnswered(() -> cluster.node(1)
                                    .put("/v1/buckets/b", properties, "Content-Type", "application/json"))
                            .statusCode())
                    .isEqualTo(200);
            StringBuilder table = new StringBuilder(
                    "| load | succeeded/s | failed/s | dropped/s | p50 | p99 | p99.9 |\n|---|---|---|---|---|---|---|\n");
            load.saturate(32, 5);
            long highest = 0;
            for (int clients : List.of(32, 128, 512, 2_048)) {
                OfferedLoad.Period period = load.saturate(clients, 8);
                highest = Math.max(highest, period.succeededPerSecond());
                table.append(row(clients + " clients", period));
            }
            load.offer(highest / 3, 10);
            table.append(row("a third of the highest rate", load.offer(highest / 3, 5)));
            table.append(row("three times the highest rate", load.offer(3 * highest, SECONDS)));
            load.offer(highest / 3, 10);
            table.append(row("a third, 10 s later", load.offer(highest / 3, 5)));
            Figures.show(name, table.toString());
        }
    }

    private static String row(String load, OfferedLoad.Period period) {
        return String.format(
                Locale.ROOT,
                "| %s | %d | %d | %d | %.1f ms | %.1f ms | %.1f ms |%n",
                load,
                period.succeededPerSecond(),
                period.failed / period.seconds,
                period.dropped / period.seconds,
                period.latency.getValueAtPercentile(50) / 1e3,
                period.latency.getValueAtPercentile(99) / 1e3,
                period.latency.getValueAtPercentile(99.9) / 1e3);
    }
}
