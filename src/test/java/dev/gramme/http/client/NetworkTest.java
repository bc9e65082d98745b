package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.client.Gramme;
import dev.gramme.client.transport.HostAddresses;
import dev.gramme.testing.network.NetworkCases;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(600)
class NetworkTest {
    @TestFactory
    List<DynamicTest> the_client_survives_a_faulty_network(@TempDir Path directory) throws Exception {
        // These programs also show that the client needs no OpenTelemetry.
        String classPath = Stream.of(
                        NetworkShell.class,
                        Gramme.class,
                        ObjectMapper.class,
                        JsonParser.class,
                        JavaTimeModule.class,
                        JsonFormat.class)
                .map(type -> Path.of(URI.create(type.getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toString()))
                        .toString())
                .collect(Collectors.joining(File.pathSeparator));
        NetworkCases.Language resolving = NetworkCases.program(() -> new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dsun.net.inetaddr.ttl=0",
                "-Djdk.net.hosts.file=" + directory.resolve(UUID.randomUUID().toString()),
                "-cp",
                classPath,
                NetworkShell.class.getName()));
        return NetworkCases.run(
                (url, millis, ca) -> url.contains(NetworkCases.NAME)
                        ? resolving.connect(url, millis, ca)
                        : new NetworkShell(url, millis, ca),
                directory);
    }

    @Test
    void a_batch_that_is_answered_during_its_retry_gives_each_key_its_own_value() throws IOException {
        CompletableFuture<Reply> late = new CompletableFuture<>();
        CompletableFuture<Reply> never = new CompletableFuture<>();
        AtomicInteger requests = new AtomicInteger();
        try (FakeNode node = new FakeNode();
                Gramme gramme = Gramme.builder(node.url())
                        .timeout(Duration.ofSeconds(5))
                        .connect()) {
            node.batches = request -> {
                if (requests.incrementAndGet() == 1) {
                    return late.join();
                }
                late.complete(Reply.json(
                        "[{\"status\":200,\"text\":\"1\"},{\"status\":503},{\"status\":200,\"text\":\"3\"}]"));
                return never.join();
            };
            node.answering(Reply.of(200, "2"));
            try {
                assertThat(gramme.bucket("b", String.class)
                                .getAll(List.of("a", "b", "c"))
                                .values())
                        .containsExactly("1", "2", "3");
            } finally {
                never.complete(Reply.lost());
            }
        }
    }

    @Test
    void the_only_node_gets_more_time_after_it_has_run_out_of_its_share() throws IOException {
        try (FakeNode node = new FakeNode();
                Gramme gramme = Gramme.connect(node.url())) {
            node.answering(request -> request.uri().matches(".*timeout=[3-9]\\d{3}.*")
                    ? Reply.of(200, "v")
                    : Reply.problem(504, "timeout", ""));

            assertThat(gramme.bucket("b", String.class).get("k")).contains("v");
        }
    }

    @Test
    void a_dead_proxy_is_named() throws IOException {
        FakeNode dead = new FakeNode();
        URI url = URI.create(dead.url());
        dead.close();
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(url.getHost(), url.getPort())));
        try (Gramme gramme =
                Gramme.builder(url.toString()).timeout(Duration.ofMillis(500)).connect()) {
            Awaitility.await()
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> gramme.bucket("b", String.class).get("k"))
                            .hasMessageContaining("the proxy " + url.getAuthority()));
        } finally {
            ProxySelector.setDefault(before);
        }
    }

    @Test
    void no_thread_outlives_a_client_that_has_made_blocking_calls() throws IOException {
        var others = Thread.getAllStackTraces().keySet();
        try (FakeNode node = new FakeNode().answering(Reply.of(200, "v"));
                Gramme gramme = Gramme.connect(node.url())) {
            gramme.bucket("b", String.class).get("k");
        }

        // An idle thread would end by itself after ten seconds.
        Awaitility.await()
                .atMost(Duration.ofSeconds(8))
                .until(() -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread ->
                                !others.contains(thread) && thread.getName().startsWith("gramme-client")));
    }

    @Test
    void an_address_is_gone_only_after_lookups_have_lacked_it_for_ten_seconds() throws IOException {
        HostAddresses addresses = new HostAddresses(NetworkCases.NAME, () -> {});
        List<Boolean> isGone = new ArrayList<>();
        for (int lastByte : List.of(1, 2, 1, 2, 2, 2)) {
            addresses.record(List.of(InetAddress.getByName("127.0.0." + lastByte)), isGone.size() * 5_000_000_000L);
            isGone.add(addresses.isGone(InetAddress.getByName("127.0.0.1")));
        }

        assertThat(isGone).containsExactly(false, false, false, false, false, true);
    }
}
