package dev.gramme.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.api.Json;
import dev.gramme.it.harness.DocumentedExamples;
import dev.gramme.it.harness.DynamoDb;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.NewFile;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Runs the manual's page on disasters. Of a secured cluster, only its S3 bucket and the backups' key remain. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class DisasterIT {
    private static final Map<String, AttributeValue> ITEM = Map.of("id", DynamoDb.s("ann"));
    private static final String CART = "/v1/kv/carts/ann";

    @TempDir
    private Path directory;

    private S3Server s3;
    /** The secrets that the application holds. */
    private JsonNode shop;

    private String position;

    @BeforeEach
    void start() throws IOException {
        s3 = new S3Server(directory.resolve("s3"));
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (s3 != null) {
            s3.kill9();
        }
    }

    @Test
    void after_the_loss_of_a_cluster_both_apis_work_with_their_old_secrets() throws Exception {
        String[] page =
                Files.readString(Path.of("docs/operate/disaster-recovery.md")).split("## After the loss");
        Path before = Files.createDirectory(directory.resolve("before"));
        try (TestCluster lost = found(before, TestNode.SECRET)) {
            fill(lost.node(1));
            assertThat(follow(before, lost, page[0])).isEqualTo(3);
        }
        Path after = Files.createDirectory(directory.resolve("after"));
        Files.copy(before.resolve("backup.key"), after.resolve("backup.key"));
        try (TestCluster founded = found(after, "another-" + TestNode.SECRET)) {
            TestNode node = founded.node(2);
            assertThat(getAsShop(node, CART).statusCode()).isEqualTo(401);

            assertThat(follow(after, founded, page[1])).isEqualTo(3);

            assertApplicationWorks(node);
            // This request has the secret of the lost cluster's first key.
            Values.ok(node.send("/v1/keys/shop", HttpRequest.Builder::DELETE));
            follow(after, founded, """
                    $ export GRAMME_URL=https://n1.example.net:8080
                    $ export GRAMME_CA=certificates/ca.crt GRAMME_KEY=certificates/first.key
                    $ ./gramme restore --from s3://backups/shop --encryption-key-file backup.key --access-keys
                    ...access keys that stay revoked: shop...
                    """);
            assertThat(getAsShop(node, CART).statusCode()).isEqualTo(401);
        }
    }

    private static TestCluster found(Path place, String firstSecret) throws IOException, InterruptedException {
        Path certificates = place.resolve("certificates");
        Program.Run init =
                Program.run(place, "tls", "init", certificates.toString(), "--cluster", "shop", "--hosts", "127.0.0.1");
        assertThat(init.status()).as(init.err()).isZero();
        Path key = Files.createFile(certificates.resolve("first.key"), NewFile.permissions(place, "rw-------"));
        return TestCluster.start(
                place,
                id -> Place.onLoopback().withTls(),
                2,
                "--cluster",
                "shop",
                "--partitions",
                "8",
                "--replicas",
                "2",
                "--dynamodb",
                "--tls",
                certificates.resolve("127.0.0.1").toString(),
                "--first-key-file",
                Files.writeString(key, firstSecret).toString());
    }

    private int follow(Path place, TestCluster cluster, String text) throws Exception {
        StringBuilder page = new StringBuilder("$ export -n AWS_PROFILE ${!AWS_@}\n");
        s3.environment().forEach((name, value) -> page.append("$ export " + name + "='" + value + "'\n"));
        page.append(text.replace("n1.example.net:8080", cluster.node(1).http()));
        return new DocumentedExamples(place, cluster).run(Files.writeString(place.resolve("page.md"), page));
    }

    private void fill(TestNode node) throws IOException {
        shop = json(Retries.untilAnswered(() -> node.post("/v1/keys", """
                {"name":"shop","rights":["read","write","admin"],"buckets":["carts","orders"],"dynamodb":true}""")));
        DynamoDb.insist(() ->
                Values.ok(node.put("/v1/buckets/carts", "{\"changes\":\"keys\"}", "Content-Type", "application/json")));
        Values.ok(Retries.untilAnswered(() -> node.put(CART, "tea", "Idempotency-Key", "tea")));
        position = json(getAsShop(node, "/v1/changes/carts")).path("next").asText();
        try (DynamoDbClient tables = tables(node)) {
            tables.createTable(DynamoDb.simpleTable("orders").build());
            DynamoDb.insist(() -> tables.putItem(put -> put.tableName("orders").item(ITEM)));
        }
        DynamoDb.insist(() -> assertThat(node.get("/v1/backup").body()).contains("clusterId"));
    }

    private void assertApplicationWorks(TestNode node) {
        assertThat(getAsShop(node, CART).body()).isEqualTo("tea");
        try (DynamoDbClient tables = tables(node)) {
            assertThat(tables.getItem(get -> get.tableName("orders").key(ITEM).consistentRead(true))
                            .item())
                    .isEqualTo(ITEM);
        }
        assertThat(getAsShop(node, "/v1/changes/carts?after=" + position).statusCode())
                .isEqualTo(410);
        Values.ok(Retries.untilAnswered(() -> node.put("/v1/kv/carts/bob", "milk")));
        DynamoDb.insist(() -> assertThat(
                        getAsShop(node, "/v1/changes/carts?after=start").body())
                .contains("\"bob\""));
    }

    private DynamoDbClient tables(TestNode node) {
        return DynamoDb.at(node, "shop", shop.path("dynamodbSecret").asText());
    }

    private HttpResponse<String> getAsShop(TestNode node, String path) {
        return Retries.untilAnswered(() -> node.send(
                path,
                request -> request.setHeader(
                        "Authorization", "Bearer " + shop.path("secret").asText())));
    }

    private static JsonNode json(HttpResponse<String> answer) throws IOException {
        Values.ok(answer);
        return Json.tree(Bytes.utf8(answer.body()).array());
    }
}
