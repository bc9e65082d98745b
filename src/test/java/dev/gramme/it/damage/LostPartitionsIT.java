package dev.gramme.it.damage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.DynamoDb;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.monitoring.Drill;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** All owners lose their files. The cluster says so, and serves again once an operator has restored the data. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class LostPartitionsIT {
    private static final String[] JSON = {"Content-Type", "application/json"};
    private static final String VALUE = "/v1/kv/plain/ann";
    private static final String NAME = "/v1/kv/names/ann";
    private static final String UNWRITTEN = "/v1/kv/plain/nobody";
    private static final Map<String, AttributeValue> ITEM = Map.of("id", DynamoDb.s("ann"));

    @TempDir
    private Path directory;

    @Test
    void lost_data_is_an_error_until_it_is_restored_and_the_rest_is_given_up() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 4, "--partitions", "8", "--dynamodb");
                DynamoDbClient tables = DynamoDb.at(cluster.node(1), "any", "any")) {
            TestNode node = cluster.node(1);
            String backup = directory.resolve("backup").toString();
            fill(cluster, tables);
            run(0, node, "backup", "--to", backup);

            losePartitionFiles(cluster);
            expectErrors(cluster);
            expectReports(node);
            Drill drill = new Drill();
            cluster.nodes().forEach(each -> drill.fault(each.id(), "Data is lost", "are damaged"));
            drill.ask(node);
            assertThat(node.put("/v1/kv/plain/bob", "later").statusCode()).isEqualTo(204);
            assertThat(node.put("/v1/kv/carts/bob", "{\"tea\":1}", JSON).statusCode())
                    .isEqualTo(204);
            tables.putItem(put -> put.tableName("visits").item(ITEM));

            run(0, node, "restore", "--from", backup);
            assertThat(node.get(VALUE).body()).isEqualTo("kept");
            assertThat(node.status(NAME)).isEqualTo(503);
            run(0, node, "accept-loss", "--yes");

            assertThat(node.get(NAME).body()).isEqualTo("kept");
            assertThat(node.get("/v1/kv/plain/bob").body()).isEqualTo("later");
            assertThat(node.get("/v1/kv/carts/bob").body()).contains("tea");
            assertThat(tables.getItem(get -> get.tableName("visits").key(ITEM)).item())
                    .isEqualTo(ITEM);
            assertThat(node.status(UNWRITTEN)).isEqualTo(404);
            node.awaitAnswer("/q/health/group/cluster", 200);
            run(0, node, "accept-loss");
        }
    }

    private static void fill(TestCluster cluster, DynamoDbClient tables) {
        TestNode node = cluster.node(1);
        Members.awaitComplete(cluster);
        insist(node, "/v1/buckets/names", "{\"consistency\":\"strong\"}");
        insist(node, "/v1/buckets/carts", "{\"conflictPolicy\":\"merge\"}");
        DynamoDb.insist(() -> tables.createTable(DynamoDb.simpleTable("visits", true)));
        insist(node, VALUE, "kept");
        insist(node, NAME, "kept");
        // So that every partition has a file to lose.
        for (int i = 0; i < 100; i++) {
            insist(node, "/v1/kv/plain/" + i + "?w=3&quorum=strict", "1");
        }
    }

    private static void insist(TestNode node, String path, String body) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(() -> node.put(path, body, JSON[0], JSON[1], "Idempotency-Key", "first")
                                .statusCode()
                        < 300);
    }

    private static void losePartitionFiles(TestCluster cluster) throws IOException, InterruptedException {
        cluster.nodes().forEach(TestNode::terminate);
        for (TestNode node : cluster.nodes()) {
            node.awaitEnd();
            try (Stream<Path> files = Files.list(node.data().resolve("partitions"))) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
        }
        cluster.nodes().forEach(TestNode::start);
        cluster.awaitReady();
        Members.awaitComplete(cluster);
    }

    private static void expectErrors(TestCluster cluster) {
        for (TestNode node : cluster.nodes()) {
            for (String path : List.of(VALUE, VALUE + "?r=1", NAME, UNWRITTEN, "/v1/kv/plain")) {
                HttpResponse<String> answer = node.get(path);
                assertThat(answer.statusCode()).as(path).isEqualTo(503);
                assertThat(answer.body()).as(path).contains("data-lost");
            }
            assertThat(node.put(NAME, "taken", "If-None-Match", "*").statusCode())
                    .isEqualTo(503);
        }
        assertThat(cluster.node(1).status("/v1/buckets")).isEqualTo(200);
    }

    private void expectReports(TestNode node) throws IOException, InterruptedException {
        HttpResponse<String> health = node.get("/q/health/group/cluster");
        assertThat(health.statusCode()).isEqualTo(503);
        assertThat(health.body()).contains("gramme accept-loss");
        assertThat(node.metric("gramme_partitions_lost")).isEqualTo(6);
        assertThat(run(1, node, "doctor")).contains("Data is lost", "accept-loss");
        assertThat(run(1, node, "accept-loss")).contains("8 partitions");
        assertThat(run(4, node, "backup", "--to", directory.resolve("partial").toString()))
                .contains("have lost a part");
    }

    private String run(int status, TestNode node, String... command) throws IOException, InterruptedException {
        Program.Run run = Program.run(
                directory,
                Stream.concat(Stream.of(command), Stream.of("--url", node.url()))
                        .toArray(String[]::new));
        assertThat(run.status()).as(run.toString()).isEqualTo(status);
        return run.out() + run.err();
    }
}
