package dev.gramme.it.damage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.SmallDisk;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.directory.Ballast;
import dev.gramme.testing.FreePorts;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node with a full disk becomes read-only, and accepts writes again when there is space. No acknowledged write is
 * lost.
 */
@Tag("native-in-ci")
class FullDiskIT {
    /** A node keeps a reserve of 64 MiB, so less than 32 MiB of data fill it. */
    private static final int SMALL_MEBIBYTES = 96;

    private static final int LARGE_MEBIBYTES = 256;
    private static final String VALUE = Fixture.noise(1, 512 << 10);
    private static final int FURTHER_WRITES = 20;

    @TempDir
    private Path directory;

    private final List<String> acknowledged = new ArrayList<>();

    /** The keys of writes with an unknown outcome, each with the idempotency key for a safe retry. */
    private final SortedMap<String, String> indeterminate = new TreeMap<>();

    private @Nullable SmallDisk disk;

    @AfterEach
    void unmount() {
        if (disk != null) {
            disk.unmount();
        }
    }

    @Test
    void a_node_with_a_full_disk_serves_reads_and_accepts_writes_again_when_there_is_space() throws Exception {
        SmallDisk small = SmallDisk.mount(directory.resolve("disk"), SMALL_MEBIBYTES);
        disk = small;
        List<Integer> ports = FreePorts.next(2);
        List<String> flags = List.of(
                "--bridge",
                "127.0.0.1:" + ports.get(0),
                "--data",
                small.directory().resolve("data").toString(),
                "--replicas",
                "1");
        try (TestNode node = new TestNode("n1", ports.get(1), directory, flags)) {
            node.start().awaitReady();
            fill(node);
            assertThat(node.status("/q/health/live")).isEqualTo(200);
            assertThat(node.get("/v1/cluster/members").body()).contains("\"writable\":false");
            assertThat(node.status("/q/health/group/cluster")).isEqualTo(503);
            assertThat(node.get("/q/metrics").body()).containsPattern("(?m)^gramme_disk_full 1");
            node.awaitLog("is full: this node answers reads");
            assertThat(node.log().lines().filter(line -> line.contains("is full: this node answers reads")))
                    .as("reported once, not for each write")
                    .hasSizeBetween(1, 5);
            readBack(node);

            small.growTo(LARGE_MEBIBYTES);
            Awaitility.await("writes are accepted again")
                    .atMost(Duration.ofSeconds(20))
                    .until(() -> put(node, "after").statusCode() == 204);
            node.awaitLog("has room again");
            acknowledged.add("after");
            indeterminate.forEach((key, token) -> {
                HttpResponse<String> retried = put(node, key, "Idempotency-Key", token);
                assertThat(retried.statusCode()).as(retried.body()).isEqualTo(204);
                acknowledged.add(key);
            });
            readBack(node);

            assertThat(node.stop()).isIn(0, 143);
            node.start().awaitReady();
            readBack(node);
            node.kill9();
        }
    }

    @Test
    void a_fallback_takes_the_writes_of_a_member_with_a_full_disk_which_still_serves_reads() throws Exception {
        SmallDisk small = SmallDisk.mount(directory.resolve("n1"), SMALL_MEBIBYTES);
        disk = small;
        try (TestCluster cluster = TestCluster.start(directory, 3)) {
            Awaitility.await("one disk is full")
                    .atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        write(cluster);
                        return cluster.node(2).get("/v1/cluster/members").body().contains("\"writable\":false");
                    });
            for (int i = 0; i < FURTHER_WRITES; i++) {
                write(cluster);
            }
            for (TestNode node : cluster.nodes()) {
                readBack(node);
            }
            cluster.node(1).kill9();
        }
    }

    /** Carries out the steps under "Disk full" in docs/alerts.md. */
    @Test
    void a_full_node_shrinks_by_deletes_and_hands_off_after_another_program_has_taken_the_last_byte() throws Exception {
        SmallDisk small = SmallDisk.mount(directory.resolve("n1"), SMALL_MEBIBYTES);
        disk = small;
        try (TestCluster cluster = TestCluster.start(directory, 1, "--replicas", "1", "--partitions", "16")) {
            TestNode node = cluster.node(1);
            fill(node);
            deleteHalf(node, /* mayLackRoom= */ false);
            awaitRoom(node);
            awaitBallast(node);

            node.kill9();
            Path filler = SmallDisk.fill(small.directory());
            node.start().awaitReady();
            readBack(node);
            assertThat(put(node, "refused").statusCode()).isEqualTo(507);
            assertThat(node.get("/v1/cluster/members").body()).contains("\"writable\":false");
            deleteHalf(node, /* mayLackRoom= */ true);

            TestNode added = cluster.add("n2");
            Operator.commitJoins(node, "n2");
            Operator.awaitSettled(cluster.nodes(), 2);
            added.awaitReady();
            readBack(added);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Fixture.files(node.data().resolve("partitions"), ".mv")
                                    .size()
                            <= 8);

            Files.delete(filler);
            awaitRoom(node);
        }
    }

    /** @param mayLackRoom only the ballast's room is left, all of which a flush or a rewrite may take until it ends */
    private void deleteHalf(TestNode node, boolean mayLackRoom) {
        for (int left = acknowledged.size() / 2; left > 0; left--) {
            String path = "/v1/kv/disk/" + acknowledged.removeLast();
            String context =
                    node.get(path).headers().firstValue("Gramme-Context").orElseThrow();
            HttpResponse<String> deleted = Awaitility.await("a delete has room")
                    .pollDelay(Duration.ZERO)
                    .atMost(Duration.ofMinutes(1))
                    .until(
                            () -> node.send(
                                    path,
                                    request -> request.header("Gramme-Context", context)
                                            .DELETE()),
                            response -> !mayLackRoom || response.statusCode() != 507);
            assertThat(deleted.statusCode()).as(deleted.body()).isEqualTo(204);
        }
    }

    private static void awaitRoom(TestNode node) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> node.metric("gramme_disk_full") == 0);
    }

    /** The node has released its ballast while it was full, and writes it again in steps. */
    private static void awaitBallast(TestNode node) {
        Path ballast = node.data().resolve(Ballast.NAME);
        AtomicLong previous = new AtomicLong();
        Awaitility.await("the ballast has grown again")
                .atMost(Duration.ofMinutes(1))
                .during(Duration.ofSeconds(1))
                .until(() -> Files.size(ballast), bytes -> previous.getAndSet(bytes) == bytes && bytes > 4 << 20);
    }

    /** Writes a key that all three nodes own, through a member whose disk has space. */
    private void write(TestCluster cluster) {
        String key = "k" + acknowledged.size();
        HttpResponse<String> response = put(cluster.node(2), key);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(204);
        acknowledged.add(key);
    }

    /**
     * Writes until the node stays full. Its first refusals are followed by space, when a checkpoint truncates the log
     * or a rewrite ends.
     */
    private void fill(TestNode node) {
        AtomicInteger writes = new AtomicInteger();
        Awaitility.await("the node stays full")
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(2))
                .during(Duration.ofSeconds(3))
                .until(() -> isRefused(node, "k" + writes.getAndIncrement()) && node.metric("gramme_disk_full") == 1);
        assertThat(acknowledged).isNotEmpty();
        // There is only one writer, so each time that the disk fills at most one write is in flight.
        assertThat(indeterminate)
                .as("%d writes were accepted", acknowledged.size())
                .hasSizeLessThanOrEqualTo(5);
    }

    private boolean isRefused(TestNode node, String key) {
        HttpResponse<String> response = put(node, key);
        if (response.statusCode() == 204) {
            acknowledged.add(key);
        } else if (response.statusCode() == 503) {
            // The write had already got its dot when the disk was full, so nobody can claim that it was not written.
            assertThat(response.body()).contains("urn:gramme:problem:indeterminate");
            indeterminate.put(
                    key, response.headers().firstValue("Idempotency-Key").orElseThrow());
        } else {
            assertThat(response.statusCode()).as(response.body()).isEqualTo(507);
            assertThat(response.headers().firstValue("Content-Type")).hasValue("application/problem+json");
            assertThat(response.body()).contains("urn:gramme:problem:storage-full", "\"hint\":", "Enlarge");
        }
        return response.statusCode() != 204;
    }

    private static HttpResponse<String> put(TestNode node, String key, String... headers) {
        return node.put("/v1/kv/disk/" + key, key + VALUE, headers);
    }

    /** A sloppy read with R=1 may be answered by a fallback alone if the owner is slow. */
    private void readBack(TestNode node) {
        for (String key : acknowledged) {
            HttpResponse<String> read = node.get("/v1/kv/disk/" + key + "?quorum=strict");
            assertThat(read.statusCode()).as("%s: %s", key, read.headers()).isEqualTo(200);
            assertThat(read.body().equals(key + VALUE)).as(key).isTrue();
        }
    }
}
