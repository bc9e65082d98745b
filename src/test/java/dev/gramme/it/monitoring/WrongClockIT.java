package dev.gramme.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import dev.gramme.it.torture.WrongClock;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One clock of three is two days off, while values have a day to live. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class WrongClockIT {
    private static final String HEALTH = "/q/health/group/cluster";
    private static final List<String> KEYS =
            IntStream.range(0, 8).mapToObj(i -> "k" + i).toList();

    @TempDir
    private Path directory;

    @Test
    void a_wrong_clock_destroys_nothing_and_is_reported_until_it_is_corrected() throws Exception {
        Prerequisites.require(WrongClock.isPossible(), "needs faketime");
        try (TestCluster cluster = TestCluster.start(directory, 3, "--partitions=8")) {
            TestNode healthy = cluster.node(1);
            TestNode wrong = cluster.node(3);
            send(wrong, "PUT", "/v1/buckets/tokens", "{'consistency':'strong','ttlSeconds':86400}");
            send(wrong, "PUT", "/v1/buckets/tokens", "{'changes':'history'}");
            send(wrong, "PUT", "/v1/buckets/carts", "{'conflictPolicy':'merge','ttlSeconds':86400}");
            wrong.stop();
            wrong.withClock(setClock("-2d")).start().awaitReady();
            awaitReport(wrong, "behind");
            KEYS.forEach(key -> send(wrong, "PUT", "/v1/kv/tokens/" + key, "1"));
            addToCarts(wrong, "tea");

            setClock("+2d");
            awaitReport(wrong, "ahead of");
            addToCarts(wrong, "milk");
            String imported = "[{'op':'put','bucket':'other','key':'imported','text':'1','expires':'%s'}]";
            send(wrong, "POST", "/v1/batch", imported.formatted(Instant.now().plusSeconds(3_600)));
            soon(() -> assertThat(Program.run(directory, "doctor", "--url", healthy.url())
                            .out())
                    .contains("The clock is not trusted on n3", "NTP"));
            new Drill().fault("n3", "is not trusted").ask(healthy);

            setClock("+0");
            wrong.awaitAnswer(HEALTH, 200);
            assertThat(wrong.metric("gramme_clock_wrong")).isZero();
            soon(() -> assertThat(healthy.status("/v1/kv/other/imported")).isEqualTo(200));
            for (String key : KEYS) {
                soon(() -> assertThat(healthy.status("/v1/kv/tokens/" + key)).isEqualTo(200));
                soon(() -> assertThat(
                                healthy.get("/v1/kv/carts/" + key + "?r=3").body())
                        .contains("tea", "milk"));
            }
            send(wrong, "PUT", "/v1/kv/other/later?w=3", "1");
            soon(() -> assertThat(
                            Values.json(healthy.get("/v1/explain/other/later").body())
                                    .findValuesAsText("time"))
                    .isNotEmpty()
                    .allMatch(time -> Instant.parse(time).isBefore(Instant.now().plusSeconds(60))));
        }
    }

    private Path setClock(String offset) throws IOException {
        Path next = Files.writeString(directory.resolve("clock.new"), offset + "\n");
        return Files.move(next, directory.resolve("clock"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void awaitReport(TestNode node, String direction) {
        soon(() -> assertThat(node.get(HEALTH).body()).contains("DOWN", direction + " the cluster's time", "NTP"));
        assertThat(node.metric("gramme_clock_wrong")).isOne();
        node.awaitReady();
    }

    private static void addToCarts(TestNode node, String item) {
        KEYS.forEach(key -> send(node, "PATCH", "/v1/kv/carts/" + key, "{'add':{'/items':['" + item + "']}}"));
    }

    private static void send(TestNode node, String method, String path, String json) {
        soon(() -> {
            var response = node.send(
                    path,
                    request -> request.header("Content-Type", "application/json")
                            .method(method, BodyPublishers.ofString(json.replace('\'', '"'))));
            assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        });
    }

    private static void soon(ThrowingRunnable check) {
        await().pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(check);
    }
}
