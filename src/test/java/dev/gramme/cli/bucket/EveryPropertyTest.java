package dev.gramme.cli.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gramme.api.Json;
import dev.gramme.cli.Terminal;
import dev.gramme.http.RestServer;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.BucketProperty.Restore;
import dev.gramme.model.bucket.PropertyType;
import dev.gramme.testing.FreePorts;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives every declared property a value other than its default, and follows it wherever buckets are copied. */
@Tag("slow")
class EveryPropertyTest {
    private static final List<String> BUCKETS = List.of("new", "empty", "used");

    private final List<Integer> ports = FreePorts.next(4);
    private final List<RestServer> nodes = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void every_property_survives_gossip_restart_backup_copy_and_export() throws Exception {
        start(0);
        for (String bucket : BUCKETS) {
            put("/v1/buckets/" + bucket, examples());
            put("/v1/kv/" + bucket + "/ann", Map.of("city", "Oslo"));
        }
        await().untilAsserted(() -> assertThat(shown("used")).as("after gossip").containsAllEntriesOf(examples()));

        stop();
        start(0);
        assertThat(shown("new")).as("after a restart").containsAllEntriesOf(examples());
        String backup = directory.resolve("backup").toString();
        run("", "backup", "--to", backup);
        String export = run("", "export", "new").out();

        stop();
        start(1);
        put("/v1/buckets/empty", Map.of("conflictPolicy", example(BucketProperty.POLICY)));
        put("/v1/buckets/used", Map.of("conflictPolicy", example(BucketProperty.POLICY)));
        put("/v1/kv/used/bob", Map.of());
        await().until(() -> nodes.getLast().node().buckets().all().containsKey("used"));
        String warnings = run("", "restore", "--from", backup).err();
        run("", "restore", "--from", backup, "--bucket", "new", "--as", "copy");
        run(export, "import", "-", "--bucket", "imported");

        // The exceptions are named here, so that a wrong rule in a declaration fails the test.
        assertHasAllBut("new");
        assertHasAllBut("copy", "changes");
        assertHasAllBut("imported", "changes");
        assertHasAllBut("empty");
        for (BucketProperty<?> property : BucketProperty.ALL) {
            if (property.restore() == Restore.REPLACE_DEFAULT && !property.equals(BucketProperty.POLICY)) {
                assertThat(shown("used")).doesNotContainEntry(property.name(), example(property));
                assertThat(warnings).contains(property.name() + " " + example(property));
            }
        }
    }

    private void assertHasAllBut(String bucket, String... absent) {
        await().untilAsserted(() -> {
            Map<String, Object> missing = examples();
            shown(bucket).forEach(missing::remove);
            assertThat(missing.keySet()).as("what the bucket %s lacks", bucket).containsExactly(absent);
        });
    }

    private static Map<String, Object> examples() {
        Map<String, Object> fields = new TreeMap<>();
        BucketProperty.ALL.forEach(property -> fields.put(property.name(), example(property)));
        return fields;
    }

    private static <T> Object example(BucketProperty<T> property) {
        if (property.type() instanceof PropertyType.Choice<T> choice) {
            return choice.json(choice.values().get(choice.values().indexOf(property.defaultValue()) == 0 ? 1 : 0));
        }
        PropertyType<?> type = property.type();
        if (type instanceof PropertyType.Range range) {
            boolean isQuorum = range.equals(BucketProperty.R.type());
            return isQuorum ? 1 : property.defaultValue().equals(range.max()) ? range.min() : range.max();
        }
        return type instanceof PropertyType.IndexFields ? Map.of("city", List.of("/city")) : "keys";
    }

    /** Reads at the node that {@link #put} does not use. */
    private Map<String, Object> shown(String bucket) throws Exception {
        return new JsonObject(
                        send(HttpRequest.newBuilder(URI.create(nodes.getLast().url() + "/v1/buckets/" + bucket))))
                .getMap();
    }

    private void put(String path, Map<String, ?> body) throws Exception {
        send(HttpRequest.newBuilder(URI.create(nodes.getFirst().url() + path))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofByteArray(Json.write(body))));
    }

    private static String send(HttpRequest.Builder request) throws Exception {
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 204);
            return answer.body();
        }
    }

    private Terminal.Run run(String input, String... command) {
        Stream<String> arguments = Stream.concat(
                Stream.of(command), Stream.of("--url", nodes.getFirst().url()));
        Terminal.Run run = Terminal.runWithInput(input, arguments.toArray(String[]::new));
        assertThat(run.status()).as(run.err()).isZero();
        return run;
    }

    /** Starts both nodes of a cluster together, because each waits for the other. */
    private void start(int cluster) {
        try (var threads = Executors.newSingleThreadExecutor()) {
            CompletableFuture<RestServer> second = CompletableFuture.supplyAsync(() -> member(cluster, 1), threads);
            nodes.add(member(cluster, 0));
            nodes.add(second.join());
        }
        for (RestServer each : nodes) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> each.node().ring().view().isCurrent());
        }
    }

    private RestServer member(int cluster, int number) {
        List<String> bridges = ports.stream()
                .skip(2L * cluster)
                .map(port -> "127.0.0.1:" + port)
                .toList();
        return new RestServer(
                directory.resolve(cluster + "-" + number),
                Map.of(
                        "cluster", "c" + cluster,
                        "node-id", "n" + number,
                        "members", "n0=" + bridges.get(0) + ",n1=" + bridges.get(1),
                        "bridge", bridges.get(number),
                        "replicas", "2"));
    }

    @AfterEach
    void stop() {
        nodes.forEach(RestServer::close);
        nodes.clear();
    }
}
