package dev.gramme.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Shell;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.file.CheckpointFile;
import dev.gramme.storage.file.MetadataBytes;
import dev.gramme.storage.file.StateFile;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes on disks that fail to read, or that return corrupt metadata. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class DiskErrorsIT {
    private static final int KEYS = 40;
    private static final String HEALTH = "/q/health/group/cluster";

    @TempDir
    private Path directory;

    @BeforeEach
    void compileLibrary() throws Exception {
        Prerequisites.requirePrograms("gcc");
        Shell.run(
                "gcc",
                "-shared",
                "-fPIC",
                "-o",
                directory + "/errors.so",
                "src/test/resources/monitoring/read-errors.c");
    }

    private List<String> withErrors(String... command) {
        return Stream.concat(
                        Stream.of("env", "LD_PRELOAD=" + directory + "/errors.so", "READ_ERRORS_SWITCH=" + errors()),
                        Stream.of(command))
                .toList();
    }

    private Path errors() {
        return directory.resolve("errors");
    }

    private Place place(String node) {
        Place plain = Place.onLoopback();
        return new Place(withErrors(), plain.http(), plain.bridge(), plain.url());
    }

    @Test
    void an_outage_of_all_volumes_costs_nothing_and_a_bad_sector_heals_by_itself() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, this::place, 3, "--partitions=8")) {
            TestNode first = cluster.node(1);
            fill(cluster, "{\"consistency\":\"strong\"}");
            cluster.nodes().forEach(TestNode::start);
            cluster.awaitReady();

            Files.createFile(errors());
            for (TestNode node : cluster.nodes()) {
                soon(() -> {
                    assertThat(node.get(url(0)).statusCode()).isGreaterThanOrEqualTo(500);
                    assertThat(node.get(HEALTH).body()).contains("DOWN", "Input/output error");
                });
            }
            assertThat(first.metric("gramme_files_unavailable")).isPositive();
            Drill drill = new Drill();
            cluster.nodes().forEach(node -> drill.fault(node.id(), "are damaged", "clean shutdown"));
            assertThat(drill.ask(first)).contains("disk-damage", "Check the disk");
            Files.delete(errors());
            awaitHealth(cluster);
            assertThat(cluster.nodes())
                    .noneMatch(node -> Files.exists(node.data().resolve("quarantine")));

            Path file = addBadSector(first);
            first.post("/v1/cluster/scrub", "");
            soon(() -> assertThat(first.data().resolve("quarantine").resolve(file.getFileName()))
                    .exists());
            awaitHealth(cluster);
            cluster.node(2).kill9();
            soon(() -> assertThat(served(first)).isEqualTo(KEYS));
        }
    }

    @Test
    void a_single_node_keeps_a_file_with_a_bad_sector_and_a_copy_by_dd_saves_the_rest() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, this::place, 1, "--partitions=8", "--replicas=1")) {
            TestNode node = cluster.node(1);
            fill(cluster, "{\"conflictPolicy\":\"last-write-wins\"}");
            Path file = addBadSector(node);
            node.start().awaitReady();
            assertThat(node.get(url(0)).statusCode()).isGreaterThanOrEqualTo(500);
            assertThat(node.get(HEALTH).body()).contains(file.toString(), "dd bs=4096 conv=noerror,sync");

            node.stop();
            Path original = Files.move(file, directory.resolve("original"));
            Shell.run(withErrors("dd", "bs=4096", "conv=noerror,sync", "if=" + original, "of=" + file)
                    .toArray(String[]::new));
            node.start().awaitReady();

            soon(() -> assertThat(served(node)).isEqualTo(KEYS - 1));
            assertThat(node.metric("gramme_files_unavailable")).isZero();
        }
    }

    /** This overflows the stack inside MVStore, which a native executable handles in its own way. */
    @Test
    void a_node_starts_although_a_pointer_in_the_layout_of_a_file_is_corrupt() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 1, "--partitions=8", "--replicas=1")) {
            TestNode node = cluster.node(1);
            // So many commits to one file give its layout inner pages.
            for (int number = 0; number < KEYS; number++) {
                String name = Fixture.key(number * Fixture.PARTITIONS).name().text();
                String large = Fixture.noise(number, 600_000);
                soon(() -> assertThat(node.put("/v1/kv/b/" + name, large).statusCode())
                        .isEqualTo(204));
            }
            fill(cluster, "{\"conflictPolicy\":\"last-write-wins\"}");
            Path file = node.data().resolve("partitions/0000.mv");
            StateFile.FileVersion version = CheckpointFile.read(node.data().resolve("checkpoint"))
                    .fileVersions()
                    .get(0);
            byte[] bytes = Files.readAllBytes(file);
            bytes[MetadataBytes.chunkInLayoutPointer(file, version)] ^= 4;
            Files.write(file, bytes);

            node.start().awaitReady();

            assertThat(served(node)).isGreaterThan(KEYS / 2);
            node.awaitLog("Damage found: the file " + file);
        }
    }

    private static String url(int key) {
        return "/v1/kv/bank/" + key;
    }

    /** Large enough to have blocks of the disk to itself. */
    private static String value(int key) {
        return Fixture.noise(key, 20_000);
    }

    /** Writes the keys, and stops the nodes, so that they are only in the partition files. */
    private static void fill(TestCluster cluster, String properties) throws InterruptedException {
        TestNode first = cluster.node(1);
        soon(() -> assertThat(first.put("/v1/buckets/bank", properties, "Content-Type", "application/json")
                        .statusCode())
                .isLessThan(300));
        IntStream.range(0, KEYS)
                .forEach(key -> soon(() ->
                        assertThat(first.put(url(key), value(key)).statusCode()).isEqualTo(204)));
        cluster.nodes().forEach(TestNode::terminate);
        for (TestNode node : cluster.nodes()) {
            node.awaitEnd();
        }
    }

    /** Makes the middle of the first key's value unreadable, and returns its file. */
    private Path addBadSector(TestNode node) throws IOException {
        for (Path file : Fixture.files(node.data().resolve("partitions"), ".mv")) {
            int offset =
                    Files.readString(file, StandardCharsets.ISO_8859_1).lastIndexOf(value(0).substring(10_000, 10_020));
            if (offset >= 0) {
                Files.move(
                        Files.writeString(
                                directory.resolve("next"), Files.getAttribute(file, "unix:ino") + " " + offset),
                        errors());
                return file;
            }
        }
        throw new AssertionError("no file of " + node.id() + " has the value");
    }

    private static long served(TestNode node) {
        return IntStream.range(0, KEYS)
                .filter(key -> node.get(url(key)).body().equals(value(key)))
                .count();
    }

    private static void awaitHealth(TestCluster cluster) {
        cluster.nodes().forEach(node -> node.awaitAnswer(HEALTH, 200));
    }

    private static void soon(ThrowingRunnable assertion) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(assertion);
    }
}
