package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heaviest requests, alone and several at once, do not end a node with a heap of 384 MiB. */
class HeavyRequestsIT {
    private static final int AT_ONCE = 6;

    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path directory) {
        List<Integer> ports = TestCluster.freePorts(2);
        String data = directory.resolve("data").toString();
        node = new TestNode(
                "n1",
                ports.get(0),
                directory,
                List.of(
                        "--bridge",
                        "127.0.0.1:" + ports.get(1),
                        "--data",
                        data,
                        "--replicas",
                        "1",
                        "--partitions",
                        "8",
                        "--dynamodb"));
        node.start().awaitReady();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void dynamodb() {
        assertAnswered(200, dynamo("CreateTable", """
                {'TableName':'shop','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],
                 'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}]}"""));
        String list = "{'L':[" + joined(60_000, i -> "{'N':'" + i % 10 + "'}") + "]}";
        String puts = joined(25, i -> "{'PutRequest':{'Item':{'id':{'S':'" + i + "'},'l':" + list + "}}}");
        assertAnswered(200, dynamo("BatchWriteItem", "{'RequestItems':{'shop':[" + puts + "]}}"));

        assertSurvived(
                200,
                dynamo(
                        "BatchGetItem",
                        "{'RequestItems':{'shop':{'Keys':[" + joined(25, i -> "{'id':{'S':'" + i + "'}}") + "]}}}"));
        assertSurvived(200, dynamo("Scan", "{'TableName':'shop'}"));
        assertSurvived(400, dynamo("Scan", "{'TableName':'shop','FilterExpression':'" + "(".repeat(8_000_000) + "'}"));
        assertSurvived(
                400, dynamo("PutItem", "{'TableName':'shop','Item':{'l':{'L':[" + "{},".repeat(2_500_000) + "{}]}}}"));
        assertSurvived(
                400,
                dynamo(
                        "UpdateItem",
                        "{'TableName':'shop','Key':{'id':{'S':'1'}},'UpdateExpression':'SET "
                                + joined(170, i -> "a" + i + "=list_append(l,l)") + "'}"));
    }

    @Test
    void rest() {
        String value = "\1".repeat(1 << 20);
        IntStream.range(0, 16)
                .forEach(i -> assertThat(node.put("/v1/kv/b/" + i, value).statusCode())
                        .isEqualTo(204));

        assertSurvived(200, batch(joined(1_000, i -> "{'op':'get','bucket':'b','key':'" + i % 16 + "'}")));
        assertSurvived(200, () -> node.get("/v1/kv/b?values=true"));
        assertSurvived(413, batch("{},".repeat(5_000_000) + "{}"));
        assertSurvived(200, batch("{'op':'put','bucket':'b','key':'k','json':[" + "{},".repeat(5_000_000) + "{}]}"));
    }

    private static String joined(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(","));
    }

    private static Supplier<HttpResponse<String>> dynamo(String operation, String json) {
        return post("/", json, "X-Amz-Target", "DynamoDB_20120810." + operation);
    }

    private static Supplier<HttpResponse<String>> batch(String operations) {
        return post("/v1/batch", "[" + operations + "]", "Content-Type", "application/json");
    }

    private static Supplier<HttpResponse<String>> post(String path, String json, String header, String value) {
        HttpRequest.BodyPublisher body = HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'));
        return () -> node.send(
                path,
                request -> request.timeout(Duration.ofMinutes(1))
                        .header(header, value)
                        .POST(body));
    }

    private static void assertAnswered(int status, Supplier<HttpResponse<String>> request) {
        assertThat(request.get().statusCode()).as(node::log).isEqualTo(status);
    }

    /** Among others, a request may be told to come back later. */
    private static void assertSurvived(int status, Supplier<HttpResponse<String>> request) {
        List<CompletableFuture<Integer>> all = IntStream.range(0, AT_ONCE)
                .mapToObj(i -> CompletableFuture.supplyAsync(request, Thread.ofPlatform()::start)
                        .handle((answer, failure) ->
                                failure != null ? 0 : isPostponed(answer) ? status : answer.statusCode()))
                .toList();
        assertThat(all.stream().map(CompletableFuture::join)).as(node::log).containsOnly(status);
        assertThat(node.status("/q/health/live")).as(node::log).isEqualTo(200);
    }

    private static boolean isPostponed(HttpResponse<String> answer) {
        return answer.statusCode() != 200 && answer.body().contains("leave no memory");
    }
}
