package dev.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.cluster.Top;
import dev.gramme.cli.Terminal;
import dev.gramme.client.Bucket;
import dev.gramme.client.Gramme;
import dev.gramme.http.Client;
import dev.gramme.http.RestServer;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends each kind of request to a real node, for which every request counts as slow. */
@Tag("slow")
class TopCommandTest {
    private static final String VALUE = "confidential";
    private static RestServer server;

    @BeforeAll
    static void sendRequests(@TempDir Path directory) {
        server = new RestServer(directory, Map.of("slow-request", "0"));
        for (int i = 0; i < 9; i++) {
            assertThat(Terminal.run("put", "carts", "ann\u001b", VALUE, "-u", server.url())
                            .status())
                    .isZero();
        }
        try (Gramme gramme = Gramme.connect(server.url())) {
            gramme.bucket("users", String.class).getAll(List.of("a", "b", "c"));
            gramme.ensure("bank", Map.of("consistency", "strong"));
            Bucket<String> bank = gramme.bucket("bank", String.class);
            gramme.transaction().put(bank, "x", VALUE).put(bank, "y", VALUE).commit();
        }
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> operations("bank", "write") >= 2);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void forgetClient() {
        server.client = null;
    }

    private static double operations(String bucket, String kind) {
        return server.meters()
                .get("gramme.bucket.operations")
                .tags("bucket", bucket, "kind", kind)
                .counter()
                .count();
    }

    private static String top(String flag) {
        Terminal.Run run = Terminal.run("top", flag, "-u", server.url());
        assertThat(run.status()).as(run.err()).isZero();
        return run.out();
    }

    private static Client client(String buckets, Permission... rights) {
        return Client.ofKeys(
                List.of(new Grant("k", new TreeSet<>(List.of(rights)), List.of(buckets), Grant.NEVER, 0, 0, "", false)),
                0);
    }

    @Test
    void each_operation_of_a_batch_or_a_transaction_counts_and_internal_keys_do_not() {
        assertThat(operations("carts", "write")).isGreaterThanOrEqualTo(9);
        assertThat(operations("users", "read")).isGreaterThanOrEqualTo(3);
        assertThat(operations("bank", "read")).isGreaterThanOrEqualTo(2);
        assertThat(operations("(other)", "write")).isZero();
        assertThat(top("--json")).doesNotContain("#");
    }

    @Test
    void an_administrator_sees_keys_but_no_values_and_no_control_characters() {
        server.client = client(Grant.ALL, Permission.ADMIN);

        assertThat(top("--all"))
                .containsPattern("MOST SIBLINGS.*\ncarts/ann.u001b +9\n")
                .containsPattern("LARGEST KEYS.*\ncarts/ann.u001b +108 B\n")
                .contains("put carts/ann", "batch users/", "transaction bank/")
                .doesNotContain("\u001b");
        assertThat(top("--json")).doesNotContain(VALUE);
    }

    @Test
    void others_see_no_keys() {
        server.client = client("carts", Permission.METRICS, Permission.ADMIN, Permission.READ);

        assertThat(top("--all")).contains("key names are hidden", "carts/…");
        assertThat(top("--json")).doesNotContain("ann", "Base64", "bank");
    }

    @Test
    void the_steps_of_a_transaction_report_their_waits() {
        Top top = server.node().traffic().top().await().indefinitely();

        assertThat(top.slowRequests())
                .filteredOn(slow -> slow.operation().equals("transaction"))
                .flatMap(Top.SlowRequest::waits)
                .extracting(Top.Waited::kind)
                .contains("queue", "disk");
    }
}
