package dev.gramme.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/**
 * Reads and writes one table for a {@link Migration}, through the cluster's DynamoDB-compatible API. It uses the
 * endpoint {@code /console/dynamodb}, which takes the credentials of the REST API instead of an AWS signature. Like an
 * AWS SDK, it retries throttled requests and unprocessed items. Thread-safe.
 */
final class TableClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final AtomicLong turn = new AtomicLong();
    private final RestClient nodes;
    private final String table;
    private final Duration giveUp;

    TableClient(RestClient nodes, String table, Duration giveUp) {
        this.nodes = nodes;
        this.table = table;
        this.giveUp = giveUp;
    }

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    JsonNode call(String operation, ObjectNode request) throws IOException {
        byte[] body = StoredItems.bytes(request).array();
        String id = UUID.randomUUID().toString();
        HttpResponse<byte[]> answer = send(
                "/console/dynamodb",
                builder -> builder.header("X-Amz-Target", "DynamoDB_20120810." + operation)
                        .header("amz-sdk-invocation-id", id)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body)));
        if (answer.statusCode() != 200) {
            throw new IOException(operation + " of table " + table + " has failed: " + errorOf(answer));
        }
        return StoredItems.parse(Bytes.of(answer.body()));
    }

    /** Repeats a request while it fails for a reason that may pass. */
    HttpResponse<byte[]> send(String path, UnaryOperator<HttpRequest.Builder> request) throws IOException {
        Patience patience = new Patience();
        while (true) {
            try {
                HttpResponse<byte[]> answer = nodes.send(path, turn.getAndIncrement(), TIMEOUT, request)
                        .response();
                int status = answer.statusCode();
                if (status < 500
                        && status != 429
                        && !(status == 400 && Bytes.of(answer.body()).text().contains("#ThrottlingException"))) {
                    return answer;
                }
                patience.pause(errorOf(answer));
            } catch (RestClient.RequestFailedException e) {
                patience.pause(String.valueOf(e.getMessage()));
            }
        }
    }

    static String errorOf(HttpResponse<byte[]> answer) {
        JsonNode message = StoredItems.parse(Bytes.of(answer.body())).path("message");
        return message.isTextual() ? message.asText() : ProblemText.describe(answer);
    }

    /** @param changes at most 25 */
    void write(List<TableExport.Change> changes) throws IOException {
        ObjectNode request = object();
        for (TableExport.Change change : changes) {
            ObjectNode write = request.withArrayProperty(table).addObject();
            if (change.item() instanceof Item item) {
                write.putObject("PutRequest").set("Item", WireItems.json(item));
            } else {
                write.putObject("DeleteRequest").set("Key", WireItems.json(change.key()));
            }
        }
        batch("BatchWriteItem", request, "UnprocessedItems");
    }

    /** Returns the items that exist, in any order. */
    List<Item> read(List<TableExport.Change> changes) throws IOException {
        ObjectNode request = object();
        ArrayNode keys = request.putObject(table).put("ConsistentRead", true).putArray("Keys");
        changes.forEach(change -> keys.add(WireItems.json(change.key())));
        return batch("BatchGetItem", request, "UnprocessedKeys");
    }

    private List<Item> batch(String operation, JsonNode request, String unprocessed) throws IOException {
        List<Item> found = new ArrayList<>();
        Patience patience = new Patience();
        for (JsonNode left = request; !left.isEmpty(); ) {
            JsonNode answer = call(operation, object().set("RequestItems", left));
            answer.path("Responses").path(table).forEach(item -> found.add(WireItems.item(item)));
            left = answer.path(unprocessed);
            if (!left.isEmpty()) {
                patience.pause("the cluster does not process some items");
            }
        }
        return found;
    }

    /** Counts the items, and stops early once it has found {@code enough}. */
    long count(long enough, LongConsumer progress) throws IOException {
        ObjectNode request =
                object().put("TableName", table).put("Select", "COUNT").put("ConsistentRead", true);
        long count = 0;
        do {
            JsonNode page = call("Scan", request);
            count += page.path("Count").asLong();
            progress.accept(count);
            request.set("ExclusiveStartKey", page.get("LastEvaluatedKey"));
        } while (count < enough && request.hasNonNull("ExclusiveStartKey"));
        return count;
    }

    /** The backoff between the retries of one request, which fails once {@code --give-up} has passed. */
    private final class Patience {
        private final long endNanos = System.nanoTime() + giveUp.toNanos();
        private final Backoff pauses = new Backoff(50, 2_000);

        void pause(String error) throws IOException {
            if (System.nanoTime() - endNanos > 0) {
                throw new IOException(error + "\nRun the same command again to continue");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauses.nextMillis()));
        }
    }
}
