package dev.gramme.it.measurements.sick;

import dev.gramme.client.Bucket;
import dev.gramme.client.Change;
import dev.gramme.client.Gramme;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Sends each {@link Kind} of request, over plain HTTP or through the Java client. A request that fails throws. */
final class Requests implements AutoCloseable {
    static final int KEYS = 3_000;

    private static final int ITEMS = 500;
    private static final String VALUE = "x".repeat(1_000);
    private static final String INCREMENT = "{\"increment\":{\"/n\":1}}";
    private static final String TRANSFER = """
        [{"op":"patch","bucket":"strong","key":"from%1$d","json":%2$s},
         {"op":"patch","bucket":"strong","key":"to%1$d","json":%2$s}]""";

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .executor(Runnable::run)
            .build();
    private final List<String> urls;
    private final Gramme gramme;

    /** @param isOldClient whether to work as before 0.6: the client is given all nodes, and asks them in turn */
    Requests(SickCluster cluster, boolean isOldClient) {
        urls = cluster.healthyUrls();
        gramme = isOldClient
                ? Gramme.builder(cluster.allUrls())
                        .discovery(false)
                        .hedging(false)
                        .connect()
                : Gramme.connect(urls.getFirst());
    }

    void fill() throws IOException, InterruptedException {
        dynamoDb("CreateTable", """
            "BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
            "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"N"}]""");
        gramme.ensure("plain", Map.of("conflictPolicy", "last-write-wins"));
        gramme.ensure("strong", Map.of("consistency", "strong"));
        gramme.ensure("documents", Map.of("conflictPolicy", "merge"));
        Map<String, String> values =
                IntStream.range(0, KEYS).boxed().collect(Collectors.toMap(key -> "k" + key, key -> VALUE));
        bucket("plain").putAll(values);
        bucket("strong").putAll(values);
        for (int i = 0; i < ITEMS; i++) {
            dynamoDb("PutItem", "\"Item\":{\"id\":{\"N\":\"" + i + "\"},\"text\":{\"S\":\"" + VALUE + "\"}}");
        }
    }

    /** Makes one attempt at one of the healthy nodes, so that whatever is slow is the cluster's doing. */
    void overHttp(Kind kind, int key) throws IOException, InterruptedException {
        switch (kind) {
            case GET -> send(request("GET", "/v1/kv/plain/k" + key, ""));
            case PUT -> send(request("PUT", "/v1/kv/plain/k" + key, '"' + VALUE + '"'));
            case STRONG_PUT -> send(request("PUT", "/v1/kv/strong/k" + key, '"' + VALUE + '"'));
            case DOCUMENT -> send(request("PATCH", "/v1/kv/documents/k" + key, INCREMENT));
            case TRANSACTION -> send(request("POST", "/v1/transactions", TRANSFER.formatted(key, INCREMENT)));
            case GET_ITEM -> dynamoDb("GetItem", "\"Key\":{\"id\":{\"N\":\"" + key % ITEMS + "\"}}");
        }
    }

    void throughClient(Kind kind, int key) {
        Change increment = Change.increment("/n", 1);
        switch (kind) {
            case GET, GET_ITEM -> {
                if (bucket("plain").get("k" + key).isEmpty()) {
                    throw new NoSuchElementException("plain/k" + key + " is missing");
                }
            }
            case PUT -> bucket("plain").put("k" + key, VALUE);
            case STRONG_PUT -> bucket("strong").put("k" + key, VALUE);
            case DOCUMENT -> bucket("documents").patch("k" + key, increment);
            case TRANSACTION ->
                gramme.transaction()
                        .patch(bucket("strong"), "from" + key, increment)
                        .patch(bucket("strong"), "to" + key, increment)
                        .commit();
        }
    }

    private Bucket<String> bucket(String name) {
        return gramme.bucket(name, String.class);
    }

    private void dynamoDb(String operation, String fields) throws IOException, InterruptedException {
        send(request("POST", "/", "{\"TableName\":\"items\"," + fields + '}')
                .setHeader("Content-Type", "application/x-amz-json-1.0")
                .header("X-Amz-Target", "DynamoDB_20120810." + operation));
    }

    private HttpRequest.Builder request(String method, String path, String json) {
        String url = urls.get(ThreadLocalRandom.current().nextInt(urls.size()));
        return HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofSeconds(15))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json));
    }

    private void send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException(response.statusCode() + " " + response.body());
        }
    }

    @Override
    public void close() {
        gramme.close();
        http.shutdownNow();
    }
}
