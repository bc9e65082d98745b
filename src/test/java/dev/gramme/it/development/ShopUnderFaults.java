package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.testing.FreePorts;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Runs the example shop against three nodes with TLS and an access key, while nodes are killed and paused. */
final class ShopUnderFaults implements AutoCloseable {
    private static final int CUSTOMERS = 8;
    private static final Duration SOON = Duration.ofMinutes(2);

    private final Path directory;
    private final int port = FreePorts.next();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicIntegerArray rounds = new AtomicIntegerArray(CUSTOMERS);
    private final List<Future<List<String>>> customers = new ArrayList<>();
    private volatile boolean isClosing;

    ShopUnderFaults(Path directory) {
        this.directory = directory;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        http.shutdownNow();
    }

    /** Checks that no call fails, and that each change counts once. */
    void run(Path jar) throws Exception {
        Path certificates = directory.resolve("certificates");
        assertThat(Program.run(directory, "tls", "init", certificates.toString(), "--hosts", "localhost")
                        .status())
                .isZero();
        Path key = Files.writeString(directory.resolve("first.key"), TestNode.SECRET + "\n");
        try (TestCluster cluster = TestCluster.start(
                directory,
                id -> Place.onLoopback().withTls(),
                3,
                "--tls",
                certificates.resolve("localhost").toString(),
                "--first-key-file",
                key.toString(),
                "--partitions",
                "8")) {
            Members.awaitComplete(cluster);
            Process shop = startShop(jar, cluster, certificates.resolve("ca.crt"), key);
            try {
                Awaitility.await("the shop is ready")
                        .atMost(SOON)
                        .failFast(() -> !shop.isAlive())
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> send("GET", "/q/health/ready")
                                .body()
                                .matches("(?s).*\"gramme\",\\s*\"status\": \"UP\".*"));
                IntStream.range(0, CUSTOMERS).forEach(number -> customers.add(threads.submit(() -> buy(number))));
                injectFaults(cluster);
                isClosing = true;
                assertEachChangeCountsOnce();
                for (TestNode node : cluster.nodes()) {
                    node.kill9();
                }
                assertThat(send("GET", "/q/health/ready").body()).contains("DOWN", "second", "no node is ready");
            } catch (Exception | AssertionError e) {
                throw new AssertionError("the shop's log:\n" + Files.readString(directory.resolve("shop.log")), e);
            } finally {
                shop.destroyForcibly().waitFor();
            }
        }
    }

    /** The default client has the variables of release 0.4. A second one, which only starts, uses the TLS registry. */
    private Process startShop(Path jar, TestCluster cluster, Path ca, Path key) throws IOException {
        ProcessBuilder shop = Workspace.java(
                        jar,
                        "-Dquarkus.tls.cluster.trust-store.pem.certs=" + ca,
                        "-Dquarkus.gramme.clients.second.tls-configuration-name=cluster",
                        "-Dquarkus.gramme.clients.second.urls=${gramme.client.urls}",
                        "-Dquarkus.gramme.clients.second.key=" + TestNode.SECRET,
                        "-Dquarkus.gramme.clients.second.buckets.second={\"records\":true}")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("shop.log").toFile());
        shop.environment()
                .putAll(Map.of(
                        "QUARKUS_HTTP_HOST", "127.0.0.1",
                        "QUARKUS_HTTP_PORT", Integer.toString(port),
                        "GRAMME_CLIENT_URLS",
                                cluster.nodes().stream()
                                        .map(node -> "https://" + node.http())
                                        .collect(Collectors.joining(",")),
                        "GRAMME_CLIENT_CA", ca.toString(),
                        "GRAMME_CLIENT_KEY", key.toString()));
        return shop.start();
    }

    private void injectFaults(TestCluster cluster) throws Exception {
        awaitRounds(10);
        cluster.node(1).kill9();
        awaitRounds(10);

        // With two nodes away, writes reach one replica and stay open. This lasts as long as one request needs to fail.
        cluster.node(2).pause();
        assertThat(cluster.node(3).put("/v1/kv/probe/k?timeout=1000", "v").statusCode())
                .isGreaterThanOrEqualTo(500);
        cluster.node(2).resume();
        awaitRounds(5);
        cluster.node(1).start().awaitReady();
        Members.awaitAllUp(cluster);
        awaitRounds(5);

        // The requests in this node's sockets are retried elsewhere, and it carries them out again when it goes on.
        cluster.node(3).pause();
        awaitRounds(5);
        cluster.node(3).resume();
        Members.awaitAllUp(cluster);
        awaitRounds(5);
    }

    /** Waits until each customer has made so many more rounds. */
    private void awaitRounds(int more) throws Exception {
        int[] goals = IntStream.range(0, CUSTOMERS)
                .map(number -> rounds.get(number) + more)
                .toArray();
        Awaitility.await()
                .atMost(SOON)
                .until(() -> customers.stream().anyMatch(Future::isDone)
                        || IntStream.range(0, CUSTOMERS).allMatch(number -> rounds.get(number) >= goals[number]));
        for (Future<List<String>> customer : customers) {
            if (customer.isDone()) {
                customer.get(); // Throws the error of the call that has failed.
            }
        }
    }

    /** Adds to a shared cart, restocks two items and orders one, until the test ends. Returns the ids of the orders. */
    private List<String> buy(int number) throws Exception {
        List<String> orders = new ArrayList<>();
        while (!isClosing) {
            call("POST", "/carts/family/product-" + number);
            call("POST", "/stock/product-" + number + "?count=2");
            orders.addFirst(
                    new JsonObject(call("POST", "/orders/customer-" + number + "/product-" + number)).getString("id"));
            rounds.incrementAndGet(number);
        }
        return orders;
    }

    private void assertEachChangeCountsOnce() throws Exception {
        for (int number = 0; number < CUSTOMERS; number++) {
            List<String> orders = customers.get(number).get();
            String product = "product-" + number;
            assertThat(new JsonObject(call("GET", "/carts/family"))
                            .getJsonObject("items")
                            .getInteger(product))
                    .isEqualTo(orders.size());
            assertThat(new JsonObject(call("GET", "/stock/" + product)).getInteger("left"))
                    .isEqualTo(orders.size());
            assertThat(new JsonArray(call("GET", "/orders/customer-" + number))
                            .stream().map(order -> ((JsonObject) order).getString("id")))
                    .containsExactlyElementsOf(orders);
        }
        assertThat(call("GET", "/orders/customer-0?to=2000")).isEqualTo("[]");
        assertThat(send("POST", "/orders/ann/unicorn").statusCode()).isEqualTo(409);
        call("POST", "/carts/ann/tea");
        call("DELETE", "/carts/ann/tea");
        assertThat(call("GET", "/carts/ann")).isEqualTo("{\"items\":{}}");
    }

    private String call(String method, String path) throws Exception {
        HttpResponse<String> response = send(method, path);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 204);
        return response.body();
    }

    private HttpResponse<String> send(String method, String path) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .timeout(SOON)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
