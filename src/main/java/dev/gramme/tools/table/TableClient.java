package dev.gramme.tools.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemChange;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.text.Printable;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.rest.ErrorStatusException;
import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestClient.RequestFailedException;
import dev.gramme.tools.rest.Retries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Reads and writes one table through DynamoDB's API. Like an AWS SDK, it retries throttled requests and unprocessed
 * items. Its methods throw {@link RefusedException}, or {@link RequestFailedException} if they give up. Thread-safe.
 */
public final class TableClient {
    /** Takes the credentials of the REST API instead of an AWS signature. */
    private static final String PATH = "/console/dynamodb";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Set<String> OF_STREAMS = Set.of("DescribeStream", "GetShardIterator", "GetRecords");
    private static final Set<String> THROTTLED = Set.of(
            "ThrottlingException",
            "ProvisionedThroughputExceededException",
            "RequestLimitExceeded",
            "LimitExceededException");

    /** Makes one attempt at a request. */
    public interface Transport {
        /**
         * @param target the header {@code X-Amz-Target}
         * @param id the same in all attempts
         * @throws RequestFailedException if there is no answer
         */
        Answer send(String target, String id, Bytes body);
    }

    public record Answer(int status, Bytes body) {}

    /** An error that a retry would not cure. */
    public static final class RefusedException extends UncheckedIOException {
        private final String type;

        RefusedException(String type, String message) {
            super(message, new IOException(message));
            this.type = type;
        }

        /** Returns AWS's name of the error, such as {@code ResourceNotFoundException}. */
        public String type() {
            return type;
        }

        /** Whether a stream no longer has a position, or its whole shard. */
        public boolean isGone() {
            return type.equals("TrimmedDataAccessException") || type.equals("ResourceNotFoundException");
        }
    }

    private final Transport transport;
    private final String table;
    private final String shownName;
    private final Supplier<Retries> retries;

    /** @param shownName names the table in errors */
    public TableClient(Transport transport, String table, String shownName, Supplier<Retries> retries) {
        this.transport = transport;
        this.table = table;
        this.shownName = shownName;
        this.retries = retries;
    }

    /** Returns a client for a table in the cluster. */
    public static TableClient at(RestClient nodes, String table, Supplier<Retries> retries) {
        return at(nodes, table, retries, () -> {});
    }

    /** @param guard runs before each attempt at each node, and throws to prevent it */
    public static TableClient at(RestClient nodes, String table, Supplier<Retries> retries, Runnable guard) {
        AtomicLong turn = new AtomicLong();
        Transport transport = (target, id, body) -> {
            HttpResponse<byte[]> answer = nodes.send(PATH, turn.getAndIncrement(), TIMEOUT, request -> {
                        guard.run();
                        return request.header("X-Amz-Target", target)
                                .header("amz-sdk-invocation-id", id)
                                .POST(HttpRequest.BodyPublishers.ofByteArray(body.array()));
                    })
                    .response();
            return new Answer(answer.statusCode(), Bytes.of(answer.body()));
        };
        return new TableClient(transport, table, "table " + table, retries);
    }

    private static String target(String operation) {
        return (OF_STREAMS.contains(operation) ? "DynamoDBStreams" : "DynamoDB") + "_20120810." + operation;
    }

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Returns a request that names the table. */
    public ObjectNode request() {
        return object().put("TableName", table);
    }

    public JsonNode call(String operation, ObjectNode request) {
        Bytes body = StoredItems.bytes(request);
        String id = UUID.randomUUID().toString();
        return retries.get().run(() -> resultOf(operation, transport.send(target(operation), id, body)));
    }

    private JsonNode resultOf(String operation, Answer answer) {
        JsonNode json = StoredItems.parse(answer.body);
        if (answer.status == 200 && json.isObject()) {
            return json;
        }
        String type = json.path("__type").asText().replaceFirst(".*#", "");
        String reason = type.isEmpty()
                ? ProblemText.describe(json, answer.status) + (json.isObject() ? "" : " without JSON")
                : Printable.of(
                        json.path(json.has("Message") ? "Message" : "message").asText(type));
        String message = operation + " of " + shownName + " has failed: " + reason;
        // An answer that was cut off must not pass for an empty one.
        if (answer.status == 200 || ErrorStatusException.mayPass(answer.status) || THROTTLED.contains(type)) {
            throw new RequestFailedException(message, true);
        }
        throw new RefusedException(type, message);
    }

    /** @param changes at most 25 */
    public void write(List<ItemChange> changes) {
        ObjectNode request = object();
        for (ItemChange change : changes) {
            ObjectNode write = request.withArrayProperty(table).addObject();
            if (change.item() instanceof Item item) {
                write.putObject("PutRequest").set("Item", WireItems.json(item));
            } else {
                write.putObject("DeleteRequest").set("Key", WireItems.json(change.key()));
            }
        }
        batch("BatchWriteItem", request, "UnprocessedItems");
    }

    /** Reads consistently, and returns the items that exist, in any order. */
    public List<Item> read(List<Item> keys) {
        ObjectNode request = object();
        ArrayNode asked = request.putObject(table).put("ConsistentRead", true).putArray("Keys");
        keys.forEach(key -> asked.add(WireItems.json(key)));
        return batch("BatchGetItem", request, "UnprocessedKeys");
    }

    private List<Item> batch(String operation, JsonNode request, String unprocessed) {
        List<Item> found = new ArrayList<>();
        Retries ofRest = retries.get();
        for (JsonNode left = request; !left.isEmpty(); ) {
            JsonNode answer = call(operation, object().set("RequestItems", left));
            answer.path("Responses").path(table).forEach(item -> found.add(WireItems.item(item)));
            left = answer.path(unprocessed);
            if (left.path(table) instanceof ObjectNode keys) {
                // An endpoint might not repeat this.
                keys.put("ConsistentRead", true);
            }
            if (!left.isEmpty()) {
                ofRest.pauseAfter(new RequestFailedException(shownName + " does not process some items", true));
            }
        }
        return found;
    }

    /** Counts the items, and stops early once it has found {@code enough}. */
    public long count(long enough, LongConsumer progress) {
        ObjectNode request = request().put("Select", "COUNT").put("ConsistentRead", true);
        long count = 0;
        do {
            JsonNode page = call("Scan", request);
            count += page.path("Count").asLong();
            progress.accept(count);
            request.set("ExclusiveStartKey", page.get("LastEvaluatedKey"));
        } while (count < enough && request.hasNonNull("ExclusiveStartKey"));
        return count;
    }
}
