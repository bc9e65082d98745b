package dev.gramme.it;

import static dev.gramme.it.harness.DynamoDb.assertRefused;
import static dev.gramme.it.harness.DynamoDb.n;
import static dev.gramme.it.harness.DynamoDb.s;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.dynamodb.RawClient;
import dev.gramme.it.harness.DynamoDb;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.Shell;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.testing.JavaScript;
import dev.gramme.testing.Prerequisites;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.enhanced.dynamodb.AttributeValueType;
import software.amazon.awssdk.enhanced.dynamodb.DynamoDbEnhancedClient;
import software.amazon.awssdk.enhanced.dynamodb.DynamoDbTable;
import software.amazon.awssdk.enhanced.dynamodb.TableMetadata;
import software.amazon.awssdk.enhanced.dynamodb.TableSchema;
import software.amazon.awssdk.enhanced.dynamodb.document.EnhancedDocument;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.PutItemRequest;
import software.amazon.awssdk.services.dynamodb.model.ReturnValue;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/**
 * DynamoDB's API with AWS's own SDKs, at three nodes that ask for access keys: each family of operations once, and
 * everything that takes several nodes. The tests in {@code dev.gramme.http.dynamodb} cover the details in-process.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@org.junit.jupiter.api.Tag("native-in-ci")
class DynamoDbIT {
    private static final Map<String, AttributeValue> ANN = Map.of("id", s("ann"));

    private Path directory;
    private TestCluster cluster;
    private String secret;
    private DynamoDbClient first;
    private DynamoDbClient second;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        Path firstKey = Files.writeString(directory.resolve("first.key"), TestNode.SECRET);
        cluster = TestCluster.start(
                directory,
                3,
                "--dynamodb",
                "--encrypted-volumes",
                "--scheduled-backups",
                "--dynamodb-origins",
                "https://shop.example",
                "--partitions",
                "16",
                "--first-key-file",
                firstKey.toString());
        Members.awaitAllUp(cluster);
        Members.awaitComplete(cluster);
        secret = addKey("shop", "[\"read\",\"write\",\"admin\"]", "*", true).getString("dynamodbSecret");
        first = DynamoDb.at(cluster.node(1), "shop", secret);
        second = DynamoDb.at(cluster.node(2), "shop", secret);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private JsonObject addKey(String name, String rights, String bucket, boolean signs) {
        String key = "{\"name\":\"%s\",\"rights\":%s,\"buckets\":[\"%s\"],\"dynamodb\":%b}"
                .formatted(name, rights, bucket, signs);
        return new JsonObject(Retries.untilAnswered(() -> cluster.node(1).post("/v1/keys", key))
                .body());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_item_that_is_written_at_one_node_is_updated_and_deleted_at_another(boolean isAlwaysWritable) {
        String table = "items-" + isAlwaysWritable;
        first.createTable(DynamoDb.simpleTable(table, isAlwaysWritable));
        // Escaped, this is about the largest value that the nodes send each other for an item.
        AttributeValue note = s("\1".repeat(isAlwaysWritable ? 170_000 : 400_000));
        Consumer<PutItemRequest.Builder> create = put -> put.tableName(table)
                .item(Map.of("id", s("ann"), "note", note, "visits", n(1)))
                .conditionExpression("attribute_not_exists(id)");

        first.putItem(create);
        assertRefused(() -> second.putItem(create), "ConditionalCheckFailedException", "request failed");
        Map<String, AttributeValue> updated = second.updateItem(update -> update.tableName(table)
                        .key(ANN)
                        .updateExpression("ADD visits :two")
                        .conditionExpression("visits < :two")
                        .expressionAttributeValues(Map.of(":two", n(2)))
                        .returnValues(ReturnValue.ALL_NEW))
                .attributes();

        assertThat(updated).isEqualTo(Map.of("id", s("ann"), "note", note, "visits", n(3)));
        assertThat(first.getItem(get -> get.tableName(table).key(ANN)).item()).isEqualTo(updated);
        second.deleteItem(delete -> delete.tableName(table).key(ANN));
        assertThat(first.getItem(get -> get.tableName(table).key(ANN)).hasItem())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_batch_is_read_in_pages_at_another_node_from_the_table_and_a_new_index(boolean isAlwaysWritable) {
        String table = "orders-" + isAlwaysWritable;
        first.createTable(DynamoDb.simpleTable(table, isAlwaysWritable).toBuilder()
                .keySchema(DynamoDb.key("id", "nr"))
                .attributeDefinitions(DynamoDb.definitions("id:S", "nr:N"))
                .build());
        AttributeValue longestId = s("i".repeat(2_048));
        List<Map<String, AttributeValue>> all = IntStream.range(-2, 8)
                .mapToObj(i -> Map.of("id", longestId, "nr", n(i)))
                .toList();
        List<WriteRequest> puts = all.stream()
                .map(item ->
                        WriteRequest.builder().putRequest(put -> put.item(item)).build())
                .toList();
        first.batchWriteItem(batch -> batch.requestItems(Map.of(table, puts)));
        first.updateTable(update -> update.tableName(table)
                .attributeDefinitions(DynamoDb.definitions("nr:N"))
                .globalSecondaryIndexUpdates(change -> change.create(index -> index.indexName("byNr")
                        .keySchema(DynamoDb.key("nr"))
                        .projection(whole -> whole.projectionType(ProjectionType.ALL)))));

        KeysAndAttributes keys = KeysAndAttributes.builder().keys(all).build();
        assertThat(second.batchGetItem(batch -> batch.requestItems(Map.of(table, keys)))
                        .responses()
                        .get(table))
                .containsExactlyInAnyOrderElementsOf(all);
        assertThat(second.queryPaginator(query -> query.tableName(table)
                                .keyConditionExpression("id = :i")
                                .expressionAttributeValues(Map.of(":i", longestId))
                                .limit(3))
                        .items())
                .containsExactlyElementsOf(all);
        // The index refuses reads until it is built.
        DynamoDb.insist(() -> assertThat(second.scanPaginator(
                                scan -> scan.tableName(table).indexName("byNr").limit(3))
                        .items())
                .containsExactlyInAnyOrderElementsOf(all));
    }

    @Test
    void a_table_is_changed_and_deleted_and_one_of_the_same_name_is_empty() {
        String arn = first.createTable(DynamoDb.simpleTable("life").build())
                .tableDescription()
                .tableArn();
        second.putItem(put -> put.tableName("life").item(ANN));
        assertRefused(() -> second.createTable(DynamoDb.simpleTable("life").build()), "ResourceInUseException", "life");
        first.tagResource(tag -> tag.resourceArn(arn)
                .tags(
                        Tag.builder().key("a").value("1").build(),
                        Tag.builder().key("b").value("2").build()));
        second.untagResource(untag -> untag.resourceArn(arn).tagKeys("a"));
        assertThat(first.listTagsOfResource(list -> list.resourceArn(arn)).tags())
                .map(Tag::key)
                .containsExactly("b");
        first.updateTable(update -> update.tableName("life")
                .billingMode(BillingMode.PROVISIONED)
                .provisionedThroughput(units -> units.readCapacityUnits(3L).writeCapacityUnits(4L)));
        assertThat(second.describeTable(describe -> describe.tableName("life"))
                        .table()
                        .provisionedThroughput()
                        .writeCapacityUnits())
                .isEqualTo(4);
        assertThat(second.listTablesPaginator(list -> list.limit(1)).tableNames())
                .contains("life");

        first.deleteTable(delete -> delete.tableName("life"));
        assertRefused(
                () -> second.getItem(get -> get.tableName("life").key(ANN)), "ResourceNotFoundException", "not found");
        second.createTable(DynamoDb.simpleTable("life").build());
        assertThat(first.scan(scan -> scan.tableName("life")).items()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void attempts_at_one_call_count_once_also_at_other_nodes_and_after_other_writes(boolean isAlwaysWritable) {
        String table = "retries-" + isAlwaysWritable;
        first.createTable(DynamoDb.simpleTable(table, isAlwaysWritable));
        String add =
                "{TableName:'%s', Key:{id:{S:'ann'}}, UpdateExpression:'ADD hits :n', ExpressionAttributeValues:{':n':{N:'1'}}}";
        List<UUID> calls = List.of(UUID.randomUUID(), UUID.randomUUID());
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (int attempt = 1; attempt <= 3; attempt++) {
                RawClient client = new RawClient(http, cluster.node(attempt).url(), "shop", secret);
                for (UUID call : calls) {
                    client.attempt(call, attempt, "UpdateItem", add, table).is("{}");
                }
            }
        }
        assertThat(second.getItem(get -> get.tableName(table).key(ANN).consistentRead(true))
                        .item())
                .containsEntry("hits", n(2));
    }

    @Test
    void expired_items_are_deleted() {
        first.createTable(DynamoDb.simpleTable("sessions").build());
        long now = System.currentTimeMillis() / 1_000;
        first.putItem(put -> put.tableName("sessions").item(Map.of("id", s("old"), "ends", n(now - 9))));
        first.putItem(put -> put.tableName("sessions").item(Map.of("id", s("new"), "ends", n(now + 999))));
        first.updateTimeToLive(update -> update.tableName("sessions")
                .timeToLiveSpecification(ttl -> ttl.enabled(true).attributeName("ends")));

        assertThat(second.describeTimeToLive(describe -> describe.tableName("sessions"))
                        .timeToLiveDescription()
                        .attributeName())
                .isEqualTo("ends");
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(
                                second.scan(scan -> scan.tableName("sessions")).items())
                        .map(item -> item.get("id").s())
                        .containsExactly("new"));
    }

    @Test
    void a_key_that_is_added_rotated_and_removed_at_one_node_counts_at_another() {
        first.createTable(DynamoDb.simpleTable("guarded").build());
        DynamoDbClient reader = DynamoDb.at(
                cluster.node(3),
                "reader",
                addKey("reader", "[\"read\"]", "guard*", true).getString("dynamodbSecret"));
        DynamoDbClient plain = DynamoDb.at(
                cluster.node(3),
                "plain",
                addKey("plain", "[\"read\"]", "*", false).getString("secret"));

        assertThat(reader.listTables().tableNames()).containsExactly("guarded");
        assertRefused(
                () -> reader.putItem(put -> put.tableName("guarded").item(ANN)),
                "AccessDeniedException",
                "lacks the permission write");
        assertRefused(plain::listTables, "UnrecognizedClientException", "security token");
        cluster.node(1).post("/v1/keys/reader/rotate", "{\"keepSeconds\":0}");
        assertRefused(reader::listTables, "InvalidSignatureException", "does not match");
        cluster.node(1).send("/v1/keys/reader", HttpRequest.Builder::DELETE);
        assertRefused(reader::listTables, "UnrecognizedClientException", "security token");
    }

    @Test
    void an_export_of_dynamodb_is_imported_and_read_by_the_enhanced_client() throws Exception {
        DynamoDbTable<EnhancedDocument> table = DynamoDbEnhancedClient.builder()
                .dynamoDbClient(second)
                .build()
                .table(
                        "moved",
                        TableSchema.documentSchemaBuilder()
                                .addIndexPartitionKey(TableMetadata.primaryIndexName(), "id", AttributeValueType.S)
                                .build());
        table.createTable();
        Path file = Files.writeString(
                directory.resolve("export.json"), "{\"Item\":{\"id\":{\"S\":\"ann\"},\"age\":{\"N\":\"7\"}}}\n");
        ProcessBuilder command = new ProcessBuilder(
                        cluster.node(1).commandOnHost("import", "--table", "moved", file.toString()))
                .redirectErrorStream(true);
        command.environment().put("GRAMME_KEY", TestNode.SECRET);

        assertThat(command.start().inputReader().lines()).anyMatch(line -> line.contains("1 record is in"));
        assertThat(table.getItem(get -> get.key(key -> key.partitionValue("ann")))
                        .toMap())
                .containsEntry("age", n(7));
    }

    @Test
    void the_sdk_for_javascript_works() throws Exception {
        Path built = Files.createDirectories(Path.of("target/dynamodb-js"));
        for (String name : List.of("package.json", "package-lock.json", "client.js")) {
            Files.copy(Path.of("src/test/dynamodb", name), built.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
        Prerequisites.requirePrograms("node", "npm");
        JavaScript.ProgramResult npm = JavaScript.run(
                built, List.of("npm", "ci", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund"));
        Prerequisites.require(npm.status() == 0, "npm can't install what the test needs:\n" + npm.printed());

        assertThat(JavaScript.run(
                                built,
                                List.of("node", "client.js", cluster.node(1).url(), "shop", secret))
                        .printed())
                .contains("all operations work");
    }

    @Test
    void only_the_named_origin_may_use_the_api_from_a_browser_and_nothing_else() {
        HttpResponse<String> preflight = fromPage("OPTIONS", "/", "https://shop.example");
        assertThat(preflight.statusCode()).isEqualTo(200);
        assertThat(preflight.headers().firstValue("Access-Control-Expose-Headers"))
                .isPresent();
        assertThat(preflight.headers().firstValue("Access-Control-Allow-Origin"))
                .contains("https://shop.example");
        assertThat(fromPage("POST", "/", "https://shop.example").body()).contains("__type");
        assertThat(fromPage("POST", "/", "https://other.example").statusCode()).isEqualTo(403);
        assertThat(fromPage("POST", "/v1/batch", "https://shop.example").statusCode())
                .isEqualTo(403);
    }

    private HttpResponse<String> fromPage(String method, String path, String origin) {
        return cluster.node(1)
                .send(
                        path,
                        request -> request.header("Origin", origin)
                                .method(method, HttpRequest.BodyPublishers.ofString("{}")));
    }

    @Test
    void opentofu_creates_a_production_table_and_then_plans_no_change() throws Exception {
        String home = System.getenv("OPENTOFU_HOME");
        Prerequisites.require(home != null, "needs OPENTOFU_HOME");
        Path project = Files.createDirectory(directory.resolve("tofu"));
        Files.copy(Path.of("src/test/dynamodb/table.tf"), project.resolve("table.tf"));
        for (String step :
                List.of("init -plugin-dir=" + home + "/plugins", "apply -auto-approve", "plan -detailed-exitcode")) {
            Shell.run(
                    "env",
                    "-i",
                    "CHECKPOINT_DISABLE=1",
                    "AWS_EC2_METADATA_DISABLED=true",
                    "AWS_ACCESS_KEY_ID=shop",
                    "AWS_SECRET_ACCESS_KEY=" + secret,
                    "AWS_ENDPOINT_URL=" + cluster.node(1).url(),
                    "HOME=" + project,
                    "sh",
                    "-c",
                    "cd && exec timeout 300 " + home + "/bin/tofu " + step + " -no-color -input=false");
        }
        assertThat(second.describeContinuousBackups(table -> table.tableName("production"))
                        .toString())
                .contains("RecoveryPeriodInDays=7");
    }
}
