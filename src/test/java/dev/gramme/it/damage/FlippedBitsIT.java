package dev.gramme.it.damage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.BitFlips;
import dev.gramme.it.harness.OwnerComparison;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import io.vertx.core.json.JsonObject;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Flips bits in the partition files and the log of one node, in every second round while the node is down. No client
 * may read a wrong value, the node must report each flip that has an effect ({@link BitFlips}), and it must repair the
 * damage without help.
 *
 * <p>Run it with {@code -Dgramme.it.flips=1000 -Dgramme.it.keys=3000} for a thorough test.
 */
@Tag("native-in-ci")
@Tag("mostly-waits")
class FlippedBitsIT {
    private static final int FLIPS = Integer.getInteger("gramme.it.flips", 50);
    private static final int PARTITIONS = 32;
    /** The pairs of owners of each partition. */
    private static final int OWNER_PAIRS = 3;

    private static final int KEYS = Integer.getInteger("gramme.it.keys", 500);
    /** The keys from this number on are written again in each round. */
    private static final int FIRST_CHANGING_KEY = KEYS - 20;

    /** Each part of the disk is read, and each pair of owners compared, every three seconds. */
    private static final String[] FLAGS = {
        "--partitions",
        String.valueOf(PARTITIONS),
        "--scrub-interval",
        "3",
        "--repair-interval",
        "3",
        "--background-pace",
        "unlimited"
    };

    private static final String SCRUB = "/v1/cluster/scrub";

    @TempDir
    private Path directory;

    private final Random random = new Random(Long.getLong("gramme.it.seed", 5));
    private final List<String> wrong = new CopyOnWriteArrayList<>();
    private final AtomicLong reads = new AtomicLong();
    /**
     * Reads without an answer, or with an error, from a node that should serve. They return no value, so no wrong one
     * either.
     */
    private final AtomicLong unanswered = new AtomicLong();
    /** Writes that needed a retry. */
    private final List<String> retried = new ArrayList<>();

    private final AtomicBoolean finished = new AtomicBoolean();
    /** Whether the node with the flipped bits is stopped or starting, and must not be asked. */
    private final AtomicBoolean unavailable = new AtomicBoolean();

    private Duration longest = Duration.ZERO;
    private int round;
    /** The current version of the keys that are rewritten. */
    private int version;

    @Test
    void flipped_bits_are_found_and_repaired_and_no_client_reads_a_wrong_value() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, FLAGS)) {
            for (int key = 0; key < KEYS; key++) {
                put(cluster.node(1 + key % 3), key);
            }
            OwnerComparison.await(cluster, OWNER_PAIRS * PARTITIONS);
            TestNode damaged = cluster.node(1);
            Thread reader = Thread.ofPlatform().name("reader").start(() -> keepReading(cluster));
            BitFlips flips = new BitFlips(damaged, PARTITIONS, random);
            Instant begun = Instant.now();
            while (flips.count() < FLIPS) {
                round++;
                flip(cluster, damaged, flips);
            }
            finished.set(true);
            reader.join();
            System.out.println(flips + "; " + round + " rounds in "
                    + Duration.between(begun, Instant.now()).toSeconds() + " s, the longest repair "
                    + longest.toMillis() + " ms; " + reads.get() + " reads, "
                    + unanswered.get() + " of them without an answer, " + wrong.size() + " wrong; " + retried.size()
                    + " writes had to be retried: " + retried);
            assertAllValuesCorrect(damaged);
        }
    }

    /**
     * Runs one round: flips bits, writes keys, and waits until the cluster has read the whole disk and compared all
     * owners by itself.
     */
    private void flip(TestCluster cluster, TestNode damaged, BitFlips flips) throws Exception {
        boolean isDown = round % 2 == 0;
        unavailable.set(true);
        if (isDown) {
            damaged.kill9();
        } else {
            // After an orderly stop all data is in the partitions' files, and is read from there.
            damaged.stop();
        }
        int before = damaged.log().length();
        if (isDown) {
            flips.flip(FLIPS - flips.count());
        }
        damaged.start();
        damaged.awaitReady();
        unavailable.set(false);
        Instant begun = Instant.now();
        if (!isDown) {
            writeChanging(cluster);
            flips.flip(FLIPS - flips.count());
        }
        writeChanging(cluster);
        awaitScrub(damaged);
        OwnerComparison.await(cluster, OWNER_PAIRS * PARTITIONS);
        Duration took = Duration.between(begun, Instant.now());
        longest = took.compareTo(longest) > 0 ? took : longest;
        JsonObject scrub = scrubReport(damaged);
        Awaitility.await("the log is written")
                .atMost(Duration.ofMinutes(1))
                .until(() -> damaged.metric("gramme_logging_delay_seconds") == 0);
        flips.account(damaged.log().substring(before), scrub);
        assertThat(wrong).as("after %d flips", flips.count()).isEmpty();
    }

    private void writeChanging(TestCluster cluster) {
        version++;
        for (int key = FIRST_CHANGING_KEY; key < KEYS; key++) {
            put(cluster.node(1 + key % 3), key);
            TestNode other = cluster.node(1 + (key + 1) % 3);
            check(other.get("/v1/kv/b/k" + key), key, other.id());
        }
    }

    private String value(int key) {
        String start = "value " + key + (key >= FIRST_CHANGING_KEY ? " in version " + version : "");
        return key % 40 == 7 ? start + " big".repeat(1_500) : start + " small".repeat(15);
    }

    private void put(TestNode node, int key) {
        HttpResponse<String> read = Awaitility.await("k" + key + " is read")
                .atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .until(() -> node.get("/v1/kv/b/k" + key), this::hasAnswer);
        if (version > 0 && read.statusCode() != 200) {
            wrong.add("k" + key + " before it is written at " + node.id() + " in round " + round + ": " + read.body());
        }
        String context = read.headers().firstValue("Gramme-Context").orElse("");
        List<String> headers =
                new ArrayList<>(List.of("Content-Type", "text/plain", "Idempotency-Key", "k" + key + "-" + version));
        if (!context.isEmpty()) {
            headers.addAll(List.of("Gramme-Context", context));
        }
        Awaitility.await("k" + key + " is written")
                .atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .until(() -> isAccepted(
                        node.put("/v1/kv/b/k" + key, value(key), headers.toArray(String[]::new)), key, node.id()));
    }

    /** A write needs the context of this read. Without it the value would become a sibling. */
    private boolean hasAnswer(HttpResponse<String> read) {
        reads.incrementAndGet();
        unanswered.addAndGet(read.statusCode() < 500 ? 0 : 1);
        return read.statusCode() < 500;
    }

    private boolean isAccepted(HttpResponse<String> answer, int key, String at) {
        if (answer.statusCode() != 204) {
            retried.add("k" + key + " at " + at + " in round " + round + ": " + answer.body());
        }
        return answer.statusCode() == 204;
    }

    /** Keeps reading the keys that do not change, from all nodes. */
    private void keepReading(TestCluster cluster) {
        Random randomKeys = new Random(1);
        while (!finished.get()) {
            int key = randomKeys.nextInt(FIRST_CHANGING_KEY);
            boolean allAvailable = !unavailable.get();
            TestNode node = cluster.node(allAvailable ? 1 + randomKeys.nextInt(3) : 2 + randomKeys.nextInt(2));
            try {
                HttpResponse<String> read = node.get("/v1/kv/b/k" + key);
                if (read.statusCode() < 500) {
                    check(read, key, node.id());
                } else {
                    unanswered.addAndGet(allAvailable && unavailable.get() ? 0 : 1);
                }
                reads.incrementAndGet();
            } catch (UncheckedIOException noAnswer) {
                unanswered.addAndGet(allAvailable && unavailable.get() ? 0 : 1);
            }
        }
    }

    private void check(HttpResponse<String> read, int key, String at) {
        if (read.statusCode() != 200 || !read.body().equals(value(key))) {
            String start = read.body().substring(0, Math.min(600, read.body().length()));
            wrong.add("k" + key + " at " + at + " in round " + round + ": " + read.statusCode() + " " + start);
        }
    }

    private void assertAllValuesCorrect(TestNode node) {
        for (int key = 0; key < KEYS; key++) {
            check(node.get("/v1/kv/b/k" + key), key, node.id());
            check(node.get("/v1/kv/b/k" + key + "?r=1&quorum=strict"), key, node.id() + " alone");
        }
        assertThat(wrong).isEmpty();
    }

    private static JsonObject scrubReport(TestNode node) {
        return new JsonObject(node.get(SCRUB).body());
    }

    /** Waits for two complete scrubs, because the first one may have begun before the flips. */
    private static void awaitScrub(TestNode node) {
        String first = scrubReport(node).getString("complete");
        String second = awaitComplete(node, first);
        awaitComplete(node, second);
    }

    private static String awaitComplete(TestNode node, String before) {
        return Awaitility.await("a scrub is complete")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(100))
                .until(() -> scrubReport(node).getString("complete"), complete -> !complete.equals(before));
    }
}
