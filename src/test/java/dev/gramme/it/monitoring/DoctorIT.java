package dev.gramme.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.cli.Terminal;
import dev.gramme.it.harness.DynamoDb;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.Shell;
import dev.gramme.it.harness.SmallDisk;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import dev.gramme.runtime.metrics.DiskSpace;
import dev.gramme.runtime.vitals.Inodes;
import dev.gramme.storage.Fixture;
import dev.gramme.testing.Prerequisites;
import dev.gramme.transport.HostAndPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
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
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/**
 * One incident after another hits a secured cluster, and {@code gramme doctor} must name each cause within a minute.
 * The disks are in memory, so that the machine's own disk, which may really be slow or full, plays no part.
 */
@Tag("native-in-ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DoctorIT {
    @TempDir
    private static Path directory;

    private static final List<SmallDisk> DISKS = new ArrayList<>();
    private static final Drill DRILL = new Drill();

    /** How long the healthy cluster must get no warning. Set it only on a host that runs nothing else. */
    private static final Duration QUIET = Duration.ofMinutes(Long.getLong("doctor.quietMinutes", 0));

    private static TestCluster cluster;
    private static Prometheus prometheus;
    private static DynamoDbClient dynamoDb;

    @BeforeAll
    static void start() throws Exception {
        Prerequisites.requirePrograms("gcc", "faketime", "prlimit", "prometheus");
        for (String node : List.of("n1", "n2", "n3")) {
            DISKS.add(SmallDisk.mount(directory.resolve(node), 1_024));
        }
        // A node with millions of free inodes seldom counts them.
        Shell.run("mount", "-o", "remount,nr_inodes=50000", file("n3"));
        Shell.run("gcc", "-shared", "-fPIC", "-o", file("slow.so"), "src/test/resources/monitoring/slow-fsync.c");
        assertThat(Program.run(directory, "tls", "init", file("tls"), "--hosts", "gramme")
                        .status())
                .isZero();
        Files.writeString(directory.resolve("admin.key"), TestNode.SECRET);
        cluster = TestCluster.start(
                directory,
                DoctorIT::place,
                3,
                "--partitions=8",
                "--dynamodb",
                "--zone-round-trip=10ms",
                "--log-format=json",
                "--tls=" + file("tls/gramme"),
                "--first-key-file=" + file("admin.key"));
        // A node logs its rebuild, however short.
        cluster.nodes().forEach(node -> node.awaitLog("rebuild started"));
        Members.awaitAllUp(cluster);
        configure("carts", "{\"conflictPolicy\":\"last-write-wins\"}");
        configure("orders", "{\"conflictPolicy\":\"last-write-wins\",\"changes\":\"keys\"}");
        Path key = Files.writeString(
                directory.resolve("metrics.key"),
                addKey("metrics").path("secret").asText());
        dynamoDb = DynamoDb.at(
                cluster.node(1), "read", addKey("read").path("dynamodbSecret").asText());
        prometheus = new Prometheus(directory, cluster, directory.resolve("tls/ca.crt"), key);
    }

    private static Place place(String node) {
        Place secured = Place.onLoopback().withTls();
        List<String> prefix =
                List.of("env", "LD_PRELOAD=" + file("slow.so"), "SLOW_FSYNC_SWITCH=" + file(node + ".slow"));
        return new Place(prefix, secured.http(), secured.bridge(), secured.url(), secured.flags());
    }

    private static void configure(String bucket, String properties) {
        String path = "/v1/buckets/" + bucket;
        soon(() -> {
            cluster.node(1).put(path, properties, "Content-Type", "application/json");
            assertThat(cluster.nodes()).allMatch(node -> node.get(path).body().contains("last-write-wins"));
        });
    }

    private static JsonNode addKey(String right) {
        String key =
                "{\"name\":\"%s\",\"rights\":[\"%s\"],\"buckets\":[\"*\"],\"dynamodb\":true}".formatted(right, right);
        return Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> Values.json(cluster.node(1).post("/v1/keys", key).body()), made -> made.has("secret"));
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable part : Arrays.asList(dynamoDb, prometheus, cluster)) {
            if (part != null) {
                part.close();
            }
        }
        DISKS.forEach(SmallDisk::unmount);
    }

    @Test
    @Order(1)
    void a_healthy_cluster_under_load_has_no_findings() throws Exception {
        try (Writers writers = new Writers(cluster, 0.05)) {
            Awaitility.await().atMost(Duration.ofMinutes(4)).until(() -> writers.written() > 2_000);
            List<String> printed = new ArrayList<>();
            soon(() -> {
                for (int inARow = 0; inARow < 5; inARow++) {
                    printed.add(doctor("admin.key").out());
                    assertThat(printed.getLast()).isEqualTo("No problems found.\n");
                }
            });
            // When the machine stalls, members and requests really are slow. No other finding has an excuse.
            assertThat(String.join("", printed))
                    .doesNotContainPattern("#(?!member-|no-report|stream-lag|bad-link|slow-requests|requests-failing)");
            for (long end = System.nanoTime() + QUIET.toNanos(); System.nanoTime() - end < 0; ) {
                Program.Run run = doctor("admin.key");
                assertThat(run.status()).as(run.out()).isZero();
            }
        }
    }

    @Test
    @Order(2)
    void nine_of_ten_writes_go_to_one_key() {
        try (Writers ignored = new Writers(cluster, 0.9)) {
            awaitFinding("The key carts/alice gets \\d+% of all writes");
            soon(() -> assertThat(doctor("metrics.key").out())
                    .contains("A key in carts gets")
                    .doesNotContain(Writers.HOT_KEY));
        }
    }

    @Test
    @Order(3)
    void the_bundle_has_each_node_but_no_value_secret_or_key() throws Exception {
        Path bundle = directory.resolve("bundle.zip");
        soon(() -> {
            Files.deleteIfExists(bundle);
            assertThat(doctor("admin.key", "--bundle=" + bundle).err())
                    .contains("wrote")
                    .doesNotContain("lacks");
        });

        Map<String, String> files = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(bundle))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertThat(files).containsKeys("diagnosis.txt", "status.json", "ring.json", "top.json");
        assertThat(files.get("node-n1/settings.txt")).contains("partitions=8");
        assertThat(files.get("node-n2/metrics.txt"))
                .contains("gramme_build_info{member=\"n2\"", "gramme_fsync_seconds_bucket");
        assertThat(files.get("node-n2/vitals.txt")).contains("it was paused");
        assertThat(files.get("node-n3/log.txt")).contains("member n1 is up");
        String clusterKey =
                Files.readString(directory.resolve("tls/cluster.key")).strip();
        assertThat(String.join("", files.values()))
                .doesNotContain(Writers.VALUE, Writers.HOT_KEY, TestNode.SECRET, clusterKey, "PRIVATE KEY");
    }

    @Test
    @Order(4)
    void one_disk_takes_200_ms_for_an_fsync() throws IOException {
        DRILL.fault("n2");
        Path slow = Files.createFile(directory.resolve("n2.slow"));
        try (Writers ignored = new Writers(cluster, 0)) {
            assertThat(awaitFinding("The disk of n2 is slow: a typical fsync takes \\d{3} ms"))
                    .containsOnlyOnce("#slow-disk");
            awaitLog(cluster.node(2), "is slow");
        } finally {
            Files.delete(slow);
        }
    }

    @Test
    @Order(5)
    void a_disk_is_92_percent_full() throws Exception {
        DRILL.fault("n3");
        Path filler = cluster.node(3).data().resolve("filler");
        Files.createFile(filler);
        try {
            // A checkpoint may free the log of the earlier writes meanwhile, so the filler grows with each attempt.
            soon(() -> {
                DiskSpace space = DiskSpace.of(cluster.node(3).data());
                long length = Files.size(filler) + space.freeBytes() - space.sizeBytes() * 8 / 100;
                Shell.run("fallocate", "--length=" + length, filler.toString());
                assertThat(finding("The disk of n3 is 9\\d% full")).containsOnlyOnce("% full");
                assertLogged(cluster.node(3), "% full");
            });
        } finally {
            Files.delete(filler);
        }
    }

    @Test
    @Order(6)
    void both_apis_count_refused_credentials_and_permissions() throws IOException {
        TestNode node = cluster.node(1);
        String mayOnlyScrape = "Bearer " + Files.readString(directory.resolve("metrics.key"));
        node.send("/v1/kv/carts/bob", request -> request.setHeader("Authorization", "Bearer wrong"));
        node.send("/v1/cluster/doctor/bundle", request -> request.setHeader("Authorization", mayOnlyScrape));
        try (DynamoDbClient stranger = DynamoDb.at(node, "stranger", "wrong")) {
            assertThatThrownBy(stranger::listTables).isInstanceOf(DynamoDbException.class);
        }
        assertThatThrownBy(() ->
                        dynamoDb.createTable(DynamoDb.simpleTable("Orders").build()))
                .isInstanceOf(DynamoDbException.class);

        assertThat(node.metric("gramme_access_refused_total{reason=\"credentials\""))
                .isEqualTo(2);
        assertThat(node.metric("gramme_access_refused_total{reason=\"permission\""))
                .isEqualTo(2);
    }

    @Test
    @Order(7)
    void prometheus_answers_every_query_of_the_dashboard_and_has_the_metrics_of_the_alerts() throws IOException {
        List<String> queries = new ArrayList<>(
                Values.json(Files.readString(Prometheus.DASHBOARD)).findValuesAsText("expr"));
        assertThat(queries).hasSizeGreaterThan(30);
        // Only nodes with --follow have the metrics of that.
        Pattern.compile("gramme_(?!follow)\\w+")
                .matcher(Files.readString(Prometheus.ALERTS))
                .results()
                .map(MatchResult::group)
                .forEach(queries::add);
        queries.replaceAll(query ->
                query.replace("$job", "gramme").replace("$instance", ".*").replace("$__rate_interval", "10m"));

        soon(() -> {
            dynamoDb.listTables();
            assertThat(prometheus.query("up")).containsExactly(1.0, 1.0, 1.0);
            for (String query : queries) {
                assertThat(prometheus.query(query)).as(query).isNotEmpty();
            }
        });
    }

    @Test
    @Order(8)
    void a_disk_runs_out_of_inodes() throws Exception {
        TestNode sick = cluster.node(3);
        DRILL.fault("n3", "run out of inodes");
        int logged = sick.log().length();
        long used = Inodes.of(sick.data()).used();
        remount(sick, "nr_inodes=" + (used + 100));
        try {
            useUpInodes(sick.data());
            awaitFinding("n3 is running out of inodes");
            String value = Fixture.noise(1, 1_000_000);
            Awaitility.await()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> {
                        useUpInodes(sick.data());
                        sick.put("/v1/kv/carts/" + UUID.randomUUID() + "?w=3", value);
                        return sick.log().substring(logged).contains("is full");
                    });
            awaitFinding("n3 can't write to its disk.*run out of inodes");
            Awaitility.await()
                    .during(Duration.ofSeconds(2))
                    .until(() -> !sick.log().substring(logged).contains("has room again"));
        } finally {
            remount(sick, "nr_inodes=100000");
        }
        soon(() -> assertThat(sick.log().substring(logged)).contains("has room again"));
    }

    private static void useUpInodes(Path disk) {
        assertThatThrownBy(() -> {
                    while (true) {
                        Files.createTempFile(disk, "other", "");
                    }
                })
                .hasMessageContaining("No space left");
    }

    private static void remount(TestNode node, String option) throws Exception {
        Shell.run("mount", "-o", "remount," + option, node.data().toString());
    }

    @Test
    @Order(9)
    void a_second_node_takes_the_id_of_a_member() {
        DRILL.fault("n3", "second node");
        Place place = place("twin");
        List<String> flags =
                List.of("--seeds=" + cluster.node(1).bridge(), "--partitions=8", "--tls=" + file("tls/gramme"));
        try (TestNode twin =
                new TestNode("n3", place, directory.resolve("twin"), directory.resolve("twin.log"), flags).start()) {
            assertThat(awaitFinding("A second node at " + twin.bridge())).doesNotContain("problem with n3");
        }
    }

    @Test
    @Order(10)
    void a_client_leaks_connections() throws Exception {
        TestNode sick = cluster.node(3);
        List<Socket> leaked = new ArrayList<>();
        Shell.run("prlimit", "--pid=" + sick.handle().pid(), "--nofile=1000:");
        try {
            int port = HostAndPort.parse(sick.http()).port();
            // The node closes connections that begin no handshake, so the client keeps opening more.
            soon(() -> {
                for (long open = descriptorsOf(sick); open < 950; open++) {
                    leaked.add(new Socket("127.0.0.1", port, InetAddress.getByName("127.0.0.9"), 0));
                }
                assertThat(DRILL.fault("n3").ask(cluster.node(1)))
                        .containsPattern("n3 is running out of file descriptors.*The client at 127.0.0.9 holds");
            });
        } finally {
            for (Socket socket : leaked) {
                socket.close();
            }
        }
    }

    @Test
    @Order(11)
    void a_file_system_turns_read_only() throws Exception {
        TestNode sick = cluster.node(3);
        DRILL.fault("n3", "disk failed", "failed to start", "because of an error", "are damaged", "clean shutdown");
        Path failing = Files.writeString(directory.resolve("n3.slow"), "-1");
        soon(() -> {
            cluster.node(1).put("/v1/kv/carts/bob", "tea");
            assertThat(sick.runs()).isFalse();
        });
        Files.delete(failing);
        assertThat(awaitFinding("CRITICAL: n3 is down.*The disk failed.*Read-only"))
                .doesNotContain("has announced a stop");

        remount(sick, "ro");
        try {
            assertThat(sick.start().awaitEnd()).isEqualTo(3);
            awaitFinding("CRITICAL: n3 is down.*failed to start.*Read-only");
        } finally {
            remount(sick, "rw");
        }
        assertThat(cluster.node(1).get("/v1/cluster/members").body()).contains("stopped: it failed to start");
    }

    @Test
    @Order(12)
    void a_node_restarts_with_another_cluster_key() throws Exception {
        TestNode sick = cluster.node(3);
        DRILL.fault("n3", "keys differ", "clean shutdown");
        sick.kill9();
        sick.with("--cluster-key-file=" + Files.writeString(directory.resolve("other.key"), "k".repeat(32)))
                .start();

        assertThat(awaitFinding("CRITICAL: n[12] and the node at the address of n3 refuse.*cluster keys differ"))
                .doesNotContain("is down", "has announced a stop");
        soon(() -> assertThat(DRILL.ask(sick))
                .contains("not-accepted", "cluster keys differ")
                .doesNotContain("is down", "remove"));
        assertThat(sick.get("/q/health/ready").body()).containsPattern("waitingFor.*is not accepted there");
        assertThat(cluster.nodes()).map(node -> node.status("/q/health/ready")).containsExactly(200, 200, 503);

        sick.kill9();
        sick.with().start().awaitReady();
        Members.awaitAllUp(cluster);
    }

    @Test
    @Order(13)
    void a_node_dies() throws InterruptedException {
        DRILL.fault("n3");
        cluster.node(3).kill9();

        awaitFinding("CRITICAL: n3 is down.*announced no stop");
        awaitLog(cluster.node(1), "member n3 is down");
        assertThat(cluster.node(1).metric("gramme_partitions_under_replicated")).isEqualTo(8);
    }

    @Test
    @Order(14)
    void a_stream_stalls_without_a_majority() throws InterruptedException {
        DRILL.fault("n2");
        cluster.node(2).kill9();
        soon(() -> assertThat(
                        cluster.node(1).put("/v1/kv/orders/bob?w=1", "tea").statusCode())
                .isEqualTo(204));

        awaitFinding("A change stream is .* behind.*bring back n2, n3");
    }

    @Test
    @Order(15)
    void nodes_return_with_a_wrong_clock_other_settings_and_short_lived_certificates() throws Exception {
        // The short-lived certificates are those of all nodes.
        DRILL.fault("n1").fault("n2", "clean shutdown").fault("n3", "is not trusted");
        assertThat(Program.run(directory, "tls", "renew", file("tls"), "--days=3")
                        .status())
                .isZero();
        cluster.node(2).with("--collect-after=2d").start();
        cluster.node(3).withClock(Duration.ofSeconds(30)).start();
        cluster.nodes().forEach(node -> node.awaitAnswer("/q/health/started", 200));

        awaitFinding("The clock of n3 is \\d\\d s ahead");
        awaitFinding("A certificate needs attention on .*n2, n3.*expires on");
        awaitLog(cluster.node(1), "member n3 is back");
        awaitFinding("configured inconsistently.*--collect-after");
    }

    private static long descriptorsOf(TestNode node) throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/" + node.handle().pid() + "/fd"))) {
            return open.count();
        }
    }

    private static String file(String name) {
        return directory.resolve(name).toString();
    }

    private static Program.Run doctor(String key, String... flags) throws IOException, InterruptedException {
        Stream<String> command = Stream.of("doctor", "--url", cluster.node(1).url(), "--key", file(key));
        String[] arguments = Stream.concat(command, Stream.of(flags)).toArray(String[]::new);
        if (Program.isNative()) {
            return Program.run(directory, arguments);
        }
        // One JVM after another would starve the nodes.
        Terminal.Run run = Terminal.run(arguments);
        return new Program.Run(run.status(), run.out(), run.err());
    }

    /** Returns the first output that matches, as one line. */
    private static String awaitFinding(String pattern) {
        AtomicReference<String> printed = new AtomicReference<>();
        soon(() -> printed.set(finding(pattern)));
        return printed.get();
    }

    private static String finding(String pattern) throws IOException, InterruptedException {
        DRILL.ask(cluster.node(1));
        Program.Run run = doctor("admin.key");
        String printed = run.out().replaceAll("\\s+", " ");
        assertThat(printed).as(run.err()).containsPattern(pattern);
        assertThat(run.status()).isOne();
        return printed;
    }

    private static void awaitLog(TestNode node, String text) {
        soon(() -> assertLogged(node, text));
    }

    private static void assertLogged(TestNode node, String text) {
        assertThat(node.log().lines().filter(line -> line.startsWith("{") && line.endsWith("}")))
                .anyMatch(line -> Values.json(line).path("message").asText().contains(text));
    }

    private static void soon(ThrowingRunnable assertion) {
        Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(assertion);
    }
}
