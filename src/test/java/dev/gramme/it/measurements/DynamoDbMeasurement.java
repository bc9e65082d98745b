package dev.gramme.it.measurements;

import dev.gramme.it.harness.DynamoDb;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.TestCluster;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares PutItem and GetItem with the REST requests beneath them, in {@link RequestBlocks}. Start it by hand, after
 * {@code mvn package -DskipTests}:
 *
 * <pre>mvn -Dit.test=DynamoDbMeasurement failsafe:integration-test</pre>
 */
class DynamoDbMeasurement {
    private static final int REQUESTS = Integer.getInteger("gramme.dynamodb.requests", 4_000);
    private static final int PAIRS = 5;

    @TempDir
    private Path directory;

    @Test
    void compare_items_with_values() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, "--dynamodb");
                RequestBlocks blocks = new RequestBlocks(cluster, REQUESTS, PAIRS, () -> {})) {
            Members.awaitAllUp(cluster);
            Members.awaitComplete(cluster);
            blocks.prepare(RequestBlocks.putJson("/v1/buckets/values", "{\"consistency\":\"strong\"}"));
            DynamoDb.at(cluster.node(1), "any", "any")
                    .createTable(DynamoDb.simpleTable("items").build());
            Figures.show(
                    "dynamodb",
                    "| requests | items/s | values/s | ratio |\n|---|---|---|---|\n"
                            + blocks.compare(
                                    "PutItem, PUT",
                                    i -> call("PutItem", "Item", item(i)),
                                    i -> RequestBlocks.putJson("/v1/kv/values/" + i % REQUESTS, item(i)))
                            + blocks.compare(
                                    "GetItem, GET",
                                    i -> call("GetItem", "Key", "{" + key(i) + "}"),
                                    i -> RequestBlocks.to("/v1/kv/values/" + i % REQUESTS)));
        }
    }

    private static String key(int number) {
        return "\"id\":{\"S\":\"" + number % REQUESTS + "\"}";
    }

    private static String item(int number) {
        return "{" + key(number) + ",\"visits\":{\"N\":\"" + number + "\"},\"note\":{\"S\":\"" + "x".repeat(950)
                + "\"}}";
    }

    private static HttpRequest.Builder call(String operation, String parameter, String json) {
        return RequestBlocks.to("/")
                .header("X-Amz-Target", "DynamoDB_20120810." + operation)
                .header("Content-Type", "application/x-amz-json-1.0")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"TableName\":\"items\",\"" + parameter + "\":" + json + "}"));
    }
}
