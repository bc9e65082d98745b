package dev.gramme.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.Terminal;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Relay;
import dev.gramme.it.harness.Shell;
import dev.gramme.it.harness.TestNode;
import dev.gramme.storage.Fixture;
import dev.gramme.testing.FreePorts;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The node n3 keeps running, but a part of it fails. The others reach its bridge through a relay. */
@Tag("native-in-ci")
@Tag("mostly-waits")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HalfBrokenNodeIT {
    private static final String READY = "/q/health/ready";
    private static final Drill DRILL = new Drill().fault("n3");
    private static final int BRIDGE_PORT = FreePorts.next();
    private static final int RELAY_PORT = FreePorts.next();
    private static final List<TestNode> NODES = new ArrayList<>();

    @TempDir
    private static Path directory;

    private static Relay relay;
    private static TestNode healthy;
    private static TestNode sick;

    @BeforeAll
    static void start() throws Exception {
        Prerequisites.requirePrograms("gcc", "prlimit");
        Shell.run(
                "gcc", "-shared", "-fPIC", "-o", directory + "/hang.so", "src/test/resources/monitoring/hung-reads.c");
        relay = new Relay().forward(RELAY_PORT, BRIDGE_PORT);
        Place plain = Place.onLoopback(FreePorts.next(), "127.0.0.1:" + BRIDGE_PORT);
        List<String> prefix =
                List.of("env", "LD_PRELOAD=" + directory + "/hang.so", "HUNG_READS_SWITCH=" + directory + "/hanging");
        List<Place> places = List.of(
                Place.onLoopback(), Place.onLoopback(), new Place(prefix, plain.http(), plain.bridge(), plain.url()));
        String members = "n1=%s,n2=%s,n3=127.0.0.1:%d"
                .formatted(places.get(0).bridge(), places.get(1).bridge(), RELAY_PORT);
        for (Place place : places) {
            String id = "n" + (NODES.size() + 1);
            List<String> flags = List.of("--members", members, "--partitions=8");
            NODES.add(new TestNode(id, place, directory.resolve(id), directory.resolve(id + ".log"), flags).start());
        }
        NODES.forEach(TestNode::awaitReady);
        healthy = NODES.getFirst();
        sick = NODES.getLast();
    }

    @AfterAll
    static void stop() throws IOException {
        NODES.forEach(TestNode::close);
        if (relay != null) {
            relay.close();
        }
    }

    @Test
    @Order(1)
    void a_node_whose_reads_hang_still_serves_and_is_named() throws Exception {
        String value = Fixture.noise(1, 20_000);
        soon(() -> assertThat(healthy.put("/v1/kv/users/ann?w=3", value, "Idempotency-Key", "first")
                        .statusCode())
                .isEqualTo(204));
        sick.stop(); // Empties its cache.
        sick.start().awaitReady();
        Path hanging = Files.createFile(directory.resolve("hanging"));
        try {
            soon(() -> assertThat(sick.status("/v1/kv/users/ann", Duration.ofSeconds(5)))
                    .isEqualTo(200));
            awaitFinding("n3 is degraded[^}]*reads from its disk were overdue");
        } finally {
            Files.delete(hanging);
        }
    }

    @Test
    @Order(2)
    void a_node_behind_an_inbound_firewall_is_unready_until_it_opens() throws IOException {
        relay.close();
        try {
            soon(() -> assertThat(sick.get(READY).body())
                    .contains("DOWN", "Allow inbound connections to 127.0.0.1:" + RELAY_PORT));
            assertThat(NODES).map(node -> node.status(READY)).containsExactly(200, 200, 503);
            awaitFinding("n3 is (not responding|degraded)");
            soon(() -> assertThat(DRILL.ask(sick)).contains("inbound-blocked"));
        } finally {
            relay = new Relay().forward(RELAY_PORT, BRIDGE_PORT);
        }
        sick.awaitReady();
        awaitAllLinks();
    }

    @Test
    @Order(3)
    void a_thin_link_is_named() {
        String value = Fixture.noise(2, 500_000);
        relay.throttle(1_000_000);
        try {
            soon(() -> {
                healthy.put("/v1/kv/photos/" + UUID.randomUUID(), value);
                assertThat(DRILL.ask(healthy))
                        .containsPattern("to n3 queue up at .* lack bandwidth")
                        .doesNotContain("is down");
            });
        } finally {
            relay.throttle(0);
        }
    }

    @Test
    @Order(4)
    void a_node_whose_links_lose_large_packets_is_unready_and_is_named_by_the_probes() throws Exception {
        String value = Fixture.noise(3, 20_000);
        relay.dropLargerThan(8_000, 8_000);
        try {
            soon(() -> assertThat(Terminal.run("doctor", "--url", healthy.url()).out())
                    .contains("Large messages are lost on the links of n3"));
            DRILL.check(Terminal.run("doctor", "--json", "--url", healthy.url()).out());
            soon(() -> {
                NODES.subList(0, 2).forEach(node -> node.put("/v1/kv/photos/" + UUID.randomUUID(), value));
                assertThat(sick.get(READY).body()).contains("DOWN", "lose large ones");
            });
            assertThat(NODES).map(node -> node.status(READY)).containsExactly(200, 200, 503);
        } finally {
            relay.mend();
        }
        sick.awaitReady();
    }

    @Test
    @Order(5)
    void a_node_without_file_descriptors_is_named() throws Exception {
        awaitAllLinks(); // Afterwards it can neither open nor accept a connection.
        Shell.run("prlimit", "--pid=" + sick.handle().pid(), "--nofile=3:");
        awaitFinding("n3 is running out of file descriptors");
    }

    @Test
    @Order(6)
    void frozen_peers_leave_a_node_ready() {
        List<TestNode> peers = NODES.subList(1, 3);
        peers.forEach(TestNode::pause);
        try {
            Awaitility.await()
                    .during(Duration.ofSeconds(10))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> healthy.status(READY) == 200);
            DRILL.fault("n2").ask(healthy);
            assertThat(healthy.log()).doesNotContain("Allow inbound connections");
        } finally {
            peers.forEach(TestNode::resume);
        }
    }

    private static void awaitAllLinks() {
        soon(() -> assertThat(DRILL.ask(healthy)).contains("\"from\":\"n3\"").doesNotContain("\"unreachable\":[\""));
    }

    private static void awaitFinding(String pattern) {
        soon(() -> assertThat(DRILL.ask(healthy)).containsPattern(pattern));
    }

    private static void soon(ThrowingRunnable assertion) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(assertion);
    }
}
