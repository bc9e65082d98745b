package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.client.Bucket;
import dev.gramme.client.Gramme;
import dev.gramme.it.harness.AcknowledgedKey;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Load;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.ReadBack;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the messages between nodes, and their bytes, for a request with a value of 1 KB in clusters of several sizes.
 * The largest cluster then loses a member and takes a new one under load, and must keep every acknowledged write. Build
 * the native executable first, because 24 JVMs need a large machine.
 *
 * <pre>mvn -Dit.test=WideClusterMeasurement failsafe:integration-test</pre>
 *
 * <p>{@code gramme.wide.sizes} sets the sizes (3,12,24), and {@code gramme.wide.requests} the number of requests of
 * each kind (2,000).
 */
class WideClusterMeasurement {
    private static final List<String> SIZES =
            List.of(System.getProperty("gramme.wide.sizes", "3,12,24").split(","));
    private static final int REQUESTS = Integer.getInteger("gramme.wide.requests", 2_000);
    private static final int TRICKLE_REQUESTS = 100;
    private static final Duration TRICKLE_PAUSE = Duration.ofMillis(40);
    private static final int REQUESTS_PER_PERIOD = 400;
    private static final String VALUE = "v".repeat(1_000);

    /** A new node compares all of its partitions with the other owners within this time. */
    private static final Duration FIRST_EXCHANGES = Duration.ofSeconds(30);

    /** The traffic of disk marks is steady this long after writes begin or end. */
    private static final Duration MARKS_SETTLE = Duration.ofSeconds(11);

    private static final Duration IDLE = Duration.ofSeconds(10);

    private final StringBuilder table = new StringBuilder("| nodes | what | messages | bytes |\n|--:|---|--:|--:|\n");

    @Test
    void measure(@TempDir Path directory) throws Exception {
        for (String size : SIZES) {
            Path own = Files.createDirectory(directory.resolve(size));
            try (TestCluster cluster = TestCluster.start(own, Integer.parseInt(size))) {
                Members.awaitAllUp(cluster);
                Members.awaitComplete(cluster);
                measureCosts(cluster);
                if (size.equals(SIZES.getLast())) {
                    Figures.show("wide-costs", table.toString());
                    replaceMember(cluster);
                }
            }
        }
    }

    private void measureCosts(TestCluster cluster) throws InterruptedException {
        List<TestNode> nodes = cluster.nodes();
        put(nodes.getFirst(), "/v1/buckets/plain", "{\"conflictPolicy\":\"last-write-wins\"}");
        put(nodes.getFirst(), "/v1/buckets/strong", "{\"consistency\":\"strong\"}");
        Thread.sleep(FIRST_EXCHANGES);
        Traffic before = traffic(nodes);
        Thread.sleep(IDLE);
        Traffic idle = traffic(nodes).since(before);
        double nodeSeconds = nodes.size() * (idle.nanos() / 1e9);
        addRow(nodes, "a second of an idle node", idle, nodeSeconds);

        try (Gramme gramme = Gramme.connect(nodes.getFirst().url())) {
            for (String name : List.of("plain", "strong")) {
                Bucket<String> bucket = gramme.bucket(name, String.class);
                String path = "/v1/kv/" + name + "/k";
                // Meanwhile the client learns the ring, and the proposers get their promises.
                IntStream.range(0, REQUESTS).forEach(i -> bucket.put("k" + i, VALUE));
                Thread.sleep(MARKS_SETTLE);
                count(
                        nodes,
                        name + " get, Java client",
                        i -> assertThat(bucket.get("k" + i)).contains(VALUE));
                count(
                        nodes,
                        name + " get, any node",
                        i -> assertThat(nodes.get(i % nodes.size())
                                        .get(path + i)
                                        .body())
                                .contains(VALUE));
                trickle(MARKS_SETTLE.dividedBy(TRICKLE_PAUSE), i -> bucket.put("k" + i, VALUE));
                count(nodes, name + " put, Java client", i -> bucket.put("k" + i, VALUE));
                count(
                        nodes,
                        name + " put, any node",
                        i -> put(nodes.get(i % nodes.size()), path + i, '"' + VALUE + '"'));
            }
        }
    }

    private static void put(TestNode node, String path, String json) {
        assertThat(node.put(path, json, "Content-Type", "application/json").statusCode())
                .isBetween(200, 204);
    }

    private static Traffic traffic(List<TestNode> nodes) {
        return Traffic.of(nodes, nodes.getFirst());
    }

    /**
     * Compares a trickle of requests with a flood. That leaves out what nodes send per second rather than per request:
     * gossip, and the disk marks that follow any write.
     */
    private void count(List<TestNode> nodes, String what, IntConsumer request) throws InterruptedException {
        Traffic before = traffic(nodes);
        trickle(TRICKLE_REQUESTS, request);
        Traffic between = traffic(nodes);
        IntStream.range(0, REQUESTS).forEach(request);
        Traffic flood = traffic(nodes).since(between);
        Traffic trickle = between.since(before);
        double furtherRequests = REQUESTS - (double) TRICKLE_REQUESTS * flood.nanos() / trickle.nanos();
        addRow(nodes, what, flood.since(trickle.scaledTo(flood)), furtherRequests);
    }

    private static void trickle(long count, IntConsumer request) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            request.accept(i);
            Thread.sleep(TRICKLE_PAUSE);
        }
    }

    private void addRow(List<TestNode> nodes, String what, Traffic traffic, double count) {
        table.append(String.format(
                Locale.ROOT,
                "| %d | %s | %.1f | %,.0f |%n",
                nodes.size(),
                what,
                traffic.messages() / count,
                traffic.bytes() / count));
    }

    private static void replaceMember(TestCluster cluster) throws Exception {
        TestNode first = cluster.nodes().getFirst();
        TestNode lost = cluster.nodes().getLast();
        try (Load load = Load.start(cluster, "?quorum=strict", 12, 80, "all members")) {
            load.awaitRequests(REQUESTS_PER_PERIOD);

            load.period("one is lost with its disk");
            lost.kill9();
            lost.wipe();
            cluster.forget(lost);
            TestNode successor = cluster.add("successor");
            cluster.forget(successor);
            Awaitility.await("the lost member is down, and its successor is known")
                    .atMost(Duration.ofMinutes(1))
                    .until(
                            () -> Members.liveness(first),
                            members -> "down".equals(members.get(lost.id())) && members.containsKey(successor.id()));
            load.awaitRequests(REQUESTS_PER_PERIOD);

            load.period("a new one takes its place");
            Operator.commit(first, Operator.replace(first, lost.id(), successor.id()));
            successor.awaitReady();
            cluster.remember(successor);
            Operator.awaitSettled(cluster.nodes(), 2);

            load.period("after");
            load.awaitRequests(REQUESTS_PER_PERIOD);
            List<AcknowledgedKey> acknowledged = load.stop();
            Figures.show("wide-replacement", load.table());
            assertThat(load.wrong()).isEmpty();
            Members.awaitNoHints(cluster);
            ReadBack.everywhere(List.of(first, successor), acknowledged, "?r=3&quorum=strict");
        }
    }
}
