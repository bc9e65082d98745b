package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.testing.figures.Medians;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the throughput of two builds. A cluster of this build and one of another run side by side and take puts in
 * turn. Each pair consists of one block of puts for either cluster, and the first one alternates, so that other load on
 * the machine affects both alike. The CPU time counts only the processes of the cluster, not the client or the
 * idle cluster.
 *
 * <p>Start it by hand, after {@code mvn package -DskipTests} in both builds:
 *
 * <pre>mvn -Dit.test=PairMeasurement -Dgramme.pair.jar=/there/target/quarkus-app/quarkus-run.jar \
 *   failsafe:integration-test</pre>
 *
 * <p>By default both clusters run this build, which shows the noise of the method. The table is printed and written to
 * {@code target/figures/pair.md}. System properties:
 *
 * <ul>
 *   <li>{@code gramme.pair.nodes}: nodes in each cluster (3)
 *   <li>{@code gramme.pair.keys}: number of keys, which are overwritten at random (50,000)
 *   <li>{@code gramme.pair.valueBytes}: size of each value (100)
 *   <li>{@code gramme.pair.puts}: puts in each block (20,000)
 *   <li>{@code gramme.pair.pairs}: number of pairs (20)
 *   <li>{@code gramme.pair.java}: flags of the other build's JVM, separated by spaces
 *   <li>{@code gramme.pair.flags}: flags of the nodes, separated by spaces
 * </ul>
 */
class PairMeasurement {
    private static final Program.Build OTHER = new Program.Build(
            Path.of(System.getProperty("gramme.pair.jar", Program.own().jar().toString())),
            System.getProperty("gramme.pair.java", Program.own().javaFlags()));
    private static final int NODES = Integer.getInteger("gramme.pair.nodes", 3);
    private static final int KEYS = Integer.getInteger("gramme.pair.keys", 50_000);
    private static final int VALUE_BYTES = Integer.getInteger("gramme.pair.valueBytes", 100);
    private static final int PUTS = Integer.getInteger("gramme.pair.puts", 20_000);
    private static final int PAIRS = Integer.getInteger("gramme.pair.pairs", 20);
    private static final String FLAGS = System.getProperty("gramme.pair.flags", "");
    private static final int WARM_UP_BLOCKS = 3;
    private static final int CONCURRENCY = 24;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    private final Random random = new Random(1);

    private record Block(double seconds, double coreSeconds) {}

    @Test
    void measure_the_puts_of_two_builds_in_turn() throws Exception {
        String[] flags = FLAGS.isBlank() ? new String[0] : FLAGS.split(" ");
        List<Block> ours = new ArrayList<>();
        List<Block> theirs = new ArrayList<>();
        try (TestCluster own = start(Program.own(), "own", flags);
                TestCluster other = start(OTHER, "other", flags)) {
            for (TestCluster cluster : List.of(own, other)) {
                fill(cluster);
            }
            for (int pair = 0; pair < PAIRS; pair++) {
                boolean ownFirst = pair % 2 == 0;
                Block first = block(ownFirst ? own : other);
                Block second = block(ownFirst ? other : own);
                ours.add(ownFirst ? first : second);
                theirs.add(ownFirst ? second : first);
            }
        }
        Figures.show("pair", table(ours, theirs));
    }

    private TestCluster start(Program.Build build, String name, String... flags) throws IOException {
        Path own = Files.createDirectory(directory.resolve(name));
        return TestCluster.start(build, own, id -> Place.onLoopback(), NODES, flags);
    }

    /**
     * Writes all keys, compares every partition so that its Merkle tree is in memory, and warms up the code of a put.
     */
    private void fill(TestCluster cluster) throws InterruptedException {
        Members.awaitAllUp(cluster);
        assertThat(cluster.node(1)
                        .put(
                                "/v1/buckets/pair",
                                "{\"conflictPolicy\":\"last-write-wins\"}",
                                "Content-Type",
                                "application/json")
                        .statusCode())
                .isBetween(200, 299);
        // Nodes that have just started may miss a deadline, and these puts are not measured.
        failedPuts(cluster, IntStream.range(0, KEYS).toArray());
        for (TestNode node : cluster.nodes()) {
            assertThat(node.post("/v1/cluster/repair", "").statusCode()).isEqualTo(202);
        }
        for (TestNode node : cluster.nodes()) {
            Awaitility.await("all partitions are compared")
                    .atMost(Duration.ofMinutes(5))
                    .until(() -> node.metric("gramme_repair_left") == 0);
        }
        for (int block = 0; block < WARM_UP_BLOCKS; block++) {
            block(cluster);
        }
    }

    private Block block(TestCluster cluster) throws InterruptedException {
        int[] numbers = random.ints(PUTS, 0, KEYS).toArray();
        Duration cpuTime = cpuTime(cluster);
        long start = System.nanoTime();
        assertThat(failedPuts(cluster, numbers)).as("puts that failed").isZero();
        return new Block(
                (System.nanoTime() - start) / 1e9,
                cpuTime(cluster).minus(cpuTime).toNanos() / 1e9);
    }

    private static Duration cpuTime(TestCluster cluster) {
        return cluster.nodes().stream().map(TestNode::cpuTime).reduce(Duration.ZERO, Duration::plus);
    }

    private int failedPuts(TestCluster cluster, int[] numbers) throws InterruptedException {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        AtomicInteger next = new AtomicInteger();
        AtomicInteger failed = new AtomicInteger();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < CONCURRENCY; i++) {
                threads.execute(() -> {
                    for (int at = next.getAndIncrement(); at < numbers.length; at = next.getAndIncrement()) {
                        TestNode node = cluster.node(1 + at % NODES);
                        failed.addAndGet(isPut(node, numbers[at], value) ? 0 : 1);
                    }
                });
            }
        }
        return failed.get();
    }

    private static boolean isPut(TestNode node, int number, byte[] value) {
        try {
            HttpResponse<String> answer = node.send(
                    "/v1/kv/pair/key-" + number,
                    request -> request.version(HttpClient.Version.HTTP_1_1)
                            .timeout(TIMEOUT)
                            .PUT(HttpRequest.BodyPublishers.ofByteArray(value)));
            return answer.statusCode() == 204;
        } catch (UncheckedIOException refused) {
            return false;
        }
    }

    private static String table(List<Block> ours, List<Block> theirs) {
        double[] throughput = new double[PAIRS];
        double[] cpuTime = new double[PAIRS];
        for (int i = 0; i < PAIRS; i++) {
            throughput[i] = theirs.get(i).seconds() / ours.get(i).seconds() - 1;
            cpuTime[i] = ours.get(i).coreSeconds() / theirs.get(i).coreSeconds() - 1;
        }
        return String.format(
                Locale.ROOT,
                "%d nodes, %,d keys, values of %d bytes, %d clients; %d pairs of blocks of %,d puts%n%n| build |"
                        + " puts/s | us of CPU time per put |%n|---|---|---|%n%s%s| this build compared with the"
                        + " other | %s | %s |%n",
                NODES,
                KEYS,
                VALUE_BYTES,
                CONCURRENCY,
                PAIRS,
                PUTS,
                row("this build", ours),
                row("the other build", theirs),
                Medians.percent(throughput),
                Medians.percent(cpuTime));
    }

    private static String row(String name, List<Block> blocks) {
        return String.format(
                Locale.ROOT,
                "| %s | %.0f | %.0f |%n",
                name,
                PUTS / Medians.of(blocks.stream().mapToDouble(Block::seconds).toArray()),
                1e6 * Medians.of(blocks.stream().mapToDouble(Block::coreSeconds).toArray()) / PUTS);
    }
}
