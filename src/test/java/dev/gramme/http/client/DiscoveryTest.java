package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.client.Bucket;
import dev.gramme.client.Gramme;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client finds a ring from one URL. */
@Tag("slow")
@Timeout(120)
class DiscoveryTest {
    private final FakeRing ring = new FakeRing();

    DiscoveryTest() throws IOException {}

    @AfterEach
    void close() {

        ring.close();
    }

    private Gramme connect() {
        return ring.client().key("secret").hedging(false).connect();
    }

    @Test
    void each_write_goes_to_the_first_owner_of_its_key() {
        List<String> keys = List.of("a", "b c", "d+e", "f/g", "ü?", "%41", "😀", "..", "h", "i");
        try (Gramme gramme = connect()) {
            FakeRing.awaitReadsFrom(gramme, "0", "1", "2");
            Bucket<String> bucket = gramme.bucket("b", String.class);
            keys.forEach(key -> bucket.records(key).put("sort", "v"));
            bucket.putAll(keys.stream().collect(Collectors.toMap(key -> key, key -> "v")));
        }

        assertThat(ring.batches)
                .hasSize(keys.size() + 3)
                .allSatisfy(batch -> assertThat(batch.operations())
                        .allMatch(each -> FakeRing.firstOwner(((JsonObject) each).getString("key")) == batch.node()));
    }

    @Test
    void the_client_follows_the_members_and_outlives_its_given_url() {
        ring.changeMember(2, "up", false);
        try (Gramme gramme = connect()) {
            FakeRing.awaitReadsFrom(gramme, "0", "1");
            ring.nodes.getFirst().close();
            ring.changeMember(2, "up", true);
            ring.changeMember(1, "up", false);

            FakeRing.awaitReadsFrom(gramme, "2");
        }
    }

    @Test
    void a_member_that_has_come_back_gets_three_seconds_to_settle() {
        ring.changeMember(2, "up", false);
        try (Gramme gramme = connect()) {
            FakeRing.awaitReadsFrom(gramme, "0", "1");

            long backNanos = System.nanoTime();
            ring.changeMember(2, "up", true);
            FakeRing.awaitReadsFrom(gramme, "0", "1", "2");

            assertThat(Duration.ofNanos(System.nanoTime() - backNanos)).isGreaterThan(Duration.ofSeconds(3));
        }
    }

    @Test
    void another_process_at_a_member_s_address_gets_no_call_and_no_credentials() {
        ring.changeMember(2, "run", "of another cluster");
        try (Gramme gramme = Gramme.connect(ring.nodes.getFirst().url().replace("//", "//ann:secret@"))) {
            FakeRing.awaitReadsFrom(gramme, "0", "1");
            Awaitility.await().until(() -> !ring.nodes.get(2).asked.isEmpty());
            FakeRing.awaitReadsFrom(gramme, "0", "1");
        }

        assertThat(ring.nodes.get(2).asked)
                .allMatch(request -> request.uri().equals("/v1/ring/node") && request.header("Authorization") == null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"discovery is off", "a URL has TLS", "it is far"})
    void a_member_is_not_even_checked_if(String reason) {
        ring.changeMember(2, "near", !reason.equals("it is far"));
        Gramme.Builder builder = ring.client().discovery(!reason.equals("discovery is off"));
        if (reason.equals("a URL has TLS")) {
            builder.remote(ring.nodes.get(1).url().replace("http", "https"));
            ring.nodes.get(1).close();
        }
        try (Gramme gramme = builder.connect()) {
            gramme.configure("b", Map.of());
        }

        assertThat(ring.nodes.get(2).asked).isEmpty();
    }

    @Test
    void a_change_of_a_bucket_is_awaited_at_the_discovered_nodes_too() {
        try (Gramme gramme = connect()) {
            FakeRing.awaitReadsFrom(gramme, "0", "1", "2");
            gramme.configure("b", Map.of());
        }

        assertThat(ring.nodes).allMatch(node -> node.uris().contains("GET /v1/buckets/b"));
    }

    @Test
    void calls_stay_with_a_gateway_that_adds_the_credentials() {
        ring.reads = node -> node == 0 ? Reply.of(200, "0") : Reply.problem(401, "no-valid-key", "");
        try (Gramme gramme = connect()) {
            while (ring.nodes.get(1).uris().stream().noneMatch(uri -> uri.contains("/kv/"))) {
                assertThat(gramme.bucket("b", String.class).get(FakeRing.keyOf(1)))
                        .contains("0");
            }
        }
    }

    @Test
    void the_client_finds_members_again_that_have_all_restarted_after_its_given_url_has_gone() {
        try (Gramme gramme = connect()) {
            FakeRing.awaitReadsFrom(gramme, "0", "1", "2");
            ring.nodes.getFirst().close();
            ring.runs = "restarted";
            Set<Integer> failed = ConcurrentHashMap.newKeySet();
            ring.writes = batch -> failed.add(batch.node()) ? Reply.lost() : FakeRing.WRITTEN;

            gramme.bucket("b", String.class).put("k", "v");

            assertThat(ring.batches).hasSize(3);
        }
    }
}
