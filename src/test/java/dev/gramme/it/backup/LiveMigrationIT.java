package dev.gramme.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.FakeNode;
import dev.gramme.it.harness.DynamoDb;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.Shell;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemChange;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.migration.LiveCopy;
import dev.gramme.tools.Workers;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.TableClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/**
 * Moves a table between two clusters while it is being written, and kills the command and a node of the target on the
 * way. {@code -Dmigration.items=100000 -Dmigration.rate=200 -Dmigration.nodes=3} is the full size. On two cores, add
 * {@code -Dmigration.sourceNodes=1}.
 */
@Tag("native-in-ci")
@Tag("mostly-waits")
class LiveMigrationIT {
    private static final int ITEMS = Integer.getInteger("migration.items", 600);
    private static final int RATE = Integer.getInteger("migration.rate", 10);
    private static final int NODES = Integer.getInteger("migration.nodes", 1);
    private static final int SOURCE_NODES = Integer.getInteger("migration.sourceNodes", NODES);
    private static final Duration LIMIT = Duration.ofMinutes(3 + ITEMS / 5_000);

    @TempDir
    private Path directory;

    private final List<Process> commands = new ArrayList<>();
    private final ScheduledExecutorService writers = Executors.newScheduledThreadPool(Math.max(1, RATE / 5));
    private final AtomicInteger writes = new AtomicInteger();

    @AfterEach
    void stop() {
        writers.shutdownNow();
        commands.forEach(Process::destroyForcibly);
    }

    @Test
    void the_tables_end_equal() throws Exception {
        try (TestCluster from = cluster("from", SOURCE_NODES);
                TestCluster to = cluster("to", NODES)) {
            DynamoDbClient source = DynamoDb.at(from.node(1), "any", "any");
            DynamoDbClient target = DynamoDb.at(to.node(1), "any", "any");
            TableClient writer = create(from, source, ITEMS);
            long beganNanos = System.nanoTime();
            for (int i = 0; i < RATE; i++) {
                writers.scheduleAtFixedRate(() -> write(writer), 1_000L * i / RATE, 1_000, TimeUnit.MILLISECONDS);
            }
            // The low capacity makes the first copy take several rounds.
            String follow = "import --table orders --follow orders --source-endpoint "
                    + from.node(1).url() + " -u " + to.urls();
            Process first = begin(follow + " --read-capacity " + ITEMS / 40);
            until(
                    first,
                    () -> to.node(1)
                            .get("/v1/kv/gramme-imports?values=json")
                            .body()
                            .matches("(?s).*scanned\\\\\":[1-9].*"));
            Process second = begin(follow);
            until(second, () -> log(second).contains("another copy"));
            first.destroyForcibly().waitFor();
            until(second, () -> log(second).contains("continuing after"));
            to.node(NODES).kill9();
            to.node(NODES).start().awaitReady();
            until(second, () -> log(second).contains("all items are copied"));
            awaitSmallLag(second, writer, target);

            writers.close();
            long stoppedNanos = System.nanoTime();
            source.updateTable(
                    table -> table.tableName("orders").streamSpecification(stream -> stream.streamEnabled(false)));
            awaitStatus(second, 0);
            double seconds = (stoppedNanos - beganNanos) / 1e9;
            Figures.show(
                    "live-migration",
                    "%d items, %.0f writes/s for %.0f s; ended %.1f s after the last write%n"
                            .formatted(
                                    ITEMS, writes.get() / seconds, seconds, (System.nanoTime() - stoppedNanos) / 1e9));

            assertThat(itemsOf(target)).hasSizeGreaterThan(ITEMS / 2).isEqualTo(itemsOf(source));
            target.putItem(put -> put.tableName("orders").item(Map.of("id", DynamoDb.s("after the cut-over"))));
            target.putItem(put -> put.tableName("orders").item(Map.of("id", DynamoDb.s("-1"))));
            assertThat(awaitStatus(begin(follow + " --verify"), 1))
                    .contains("nothing is written", "0 missing, 1 different, 1 extra");
        }
    }

    @Test
    void the_import_stops_when_its_table_is_deleted_and_finish_ends_it_with_the_stream_enabled() throws Exception {
        try (TestCluster cluster = cluster("deleted", NODES)) {
            DynamoDbClient sdk = DynamoDb.at(cluster.node(1), "any", "any");
            create(cluster, sdk, 1);
            String url = cluster.node(1).url();
            String follow = "import --table copy --follow orders --source-endpoint " + url + " -u " + url;
            Process command = begin(follow);
            until(command, () -> log(command).contains("all items are copied"));
            sdk.deleteTable(table -> table.tableName("copy"));
            sdk.createTable(DynamoDb.simpleTable("copy").build());

            assertThat(awaitStatus(command, 4)).contains("was deleted during the import");

            Process finishing = begin(follow + " --finish --verify --source-stream-endpoint " + url);
            assertThat(awaitStatus(finishing, 0)).contains("compared 1 record", "0 missing, 0 different, 0 extra");
        }
    }

    @Test
    void of_two_watchers_one_delivers_and_the_other_continues_where_it_stops() throws Exception {
        try (TestCluster cluster = cluster("watched", NODES);
                FakeNode handler = new FakeNode()) {
            TableClient writer = create(cluster, DynamoDb.at(cluster.node(1), "any", "any"), 0);
            String watch = "watch orders --count 2 --batch-size 1 --after start --post " + handler.url() + " -u "
                    + cluster.urls();
            Process first = begin(watch);
            until(first, () -> log(first).contains("begins at"));
            Process second = begin(watch);
            until(second, () -> log(second).contains("another copy"));
            IntStream.range(0, 4).forEach(version -> writer.write(List.of(change(1, version))));
            awaitStatus(first, 0);
            awaitStatus(second, 0);

            assertThat(handler.asked)
                    .map(asked -> StoredItems.parse(Bytes.utf8(asked.body()))
                            .at("/Records/0/dynamodb/NewImage/version/S")
                            .asText())
                    .containsExactly("0", "1", "2", "3");

            Process terminated = begin(watch);
            until(terminated, () -> log(terminated).contains("continues at"));
            terminated.destroy();
            terminated.waitFor();
            Process successor = begin(watch);
            until(successor, () -> log(successor).contains("continues at"));
            assertThat(log(successor)).as("SIGTERM releases the lease").doesNotContain("another copy");
        }
    }

    private TestCluster cluster(String name, int nodes) throws IOException {
        return TestCluster.start(
                Files.createDirectory(directory.resolve(name)),
                nodes,
                "--dynamodb",
                "--partitions",
                "8",
                "--replicas",
                "" + Math.min(3, nodes));
    }

    private static TableClient create(TestCluster cluster, DynamoDbClient sdk, int items) throws Exception {
        Members.awaitAllUp(cluster);
        Members.awaitComplete(cluster);
        sdk.createTable(DynamoDb.simpleTable("orders").build());
        TableClient writer = TableClient.at(
                new ConnectionFlags().newClient().to(cluster.urls().split(",")), "orders", () -> Retries.within(LIMIT));
        Workers.forEach(
                LiveCopy.batches(
                        IntStream.range(0, items).mapToObj(id -> change(id, 0)).toList()),
                "batches",
                writer::write);
        sdk.updateTable(table -> table.tableName("orders")
                .streamSpecification(stream -> stream.streamEnabled(true).streamViewType("NEW_IMAGE")));
        return writer;
    }

    private static ItemChange change(int id, int version) {
        Item key = new Item(Map.of("id", new Value.Text("" + id)));
        return new ItemChange(
                key,
                key.with("version", new Value.Text("" + version))
                        .with("bytes", new Value.Binary(Bytes.utf8("" + id).sha256())));
    }

    private void write(TableClient writer) {
        int version = writes.incrementAndGet();
        ItemChange change = change(new SplittableRandom(version).nextInt(ITEMS + ITEMS / 10), version);
        writer.write(List.of(version % 4 == 0 ? new ItemChange(change.key(), null) : change));
    }

    /** Each marker passes through a shorter backlog than the one before. */
    private void awaitSmallLag(Process command, TableClient writer, DynamoDbClient target) {
        for (int id = -1; id >= -2 * NODES; id--) {
            Map<String, AttributeValue> key = Map.of("id", DynamoDb.s("" + id));
            writer.write(List.of(change(id, 0)));
            until(
                    command,
                    () -> target.getItem(get -> get.tableName("orders").key(key))
                            .hasItem());
        }
    }

    private static Set<Map<String, AttributeValue>> itemsOf(DynamoDbClient client) {
        return client.scanPaginator(scan -> scan.tableName("orders").consistentRead(true)).items().stream()
                .collect(Collectors.toSet());
    }

    private Process begin(String arguments) throws IOException {
        ProcessBuilder builder =
                Shell.logged(directory.resolve(commands.size() + ".log"), Program.command(arguments.split(" ")));
        builder.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        builder.environment()
                .putAll(Map.of(
                        "HOME",
                        directory.toString(),
                        "AWS_ACCESS_KEY_ID",
                        "any",
                        "AWS_SECRET_ACCESS_KEY",
                        "any",
                        "AWS_EC2_METADATA_DISABLED",
                        "true"));
        commands.add(builder.start());
        return commands.getLast();
    }

    private String log(Process command) throws IOException {
        return Files.readString(directory.resolve(commands.indexOf(command) + ".log"));
    }

    private void until(Process command, Callable<Boolean> condition) {
        Awaitility.await().atMost(LIMIT).until(() -> {
            assertThat(command.isAlive()).as(log(command)).isTrue();
            return condition.call();
        });
    }

    private String awaitStatus(Process command, int status) throws Exception {
        assertThat(command.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .as(log(command))
                .isTrue();
        assertThat(command.exitValue()).as(log(command)).isEqualTo(status);
        return log(command);
    }
}
