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
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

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

    /** AWS's answers to credentials that have expired, were replaced, or are only partly written to their file. */
    private static final Set<String> BAD_CREDENTIALS = Set.of(
            "ExpiredTokenException",
            "ExpiredToken",
            "UnrecognizedClientException",
            "InvalidClientTokenId",
            "InvalidSignatureException");

    /** A quarter of what a request may have, because a node with little memory takes less. Any one item fits. */
    private static final int MAX_BATCH_BYTES = 4 << 20;

    /** Makes one attempt at a request. */
    public interface Transport {
        /**
         * @param target the header {@code X-Amz-Target}
         * @param id the same in all attempts
         * @throws RequestFailedException if there is no answer
         */
        Answer send(String target, String id, Bytes body);

        /** Is told that the credentials were refused, and returns whether a later attempt may have better ones. */
        default boolean renewCredentials(boolean haveExpired) {
            return false;
        }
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
        // A write that was abandoned at a frozen node could replace a newer one when that node wakes.
        nodes.avoidFrozenNodes();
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
        return call(operation, request, answer -> answer);
    }

    /** @param reader throws {@link TableAnswers.MalformedException} to have the request repeated */
    <T> T call(String operation, ObjectNode request, Function<JsonNode, T> reader) {
        Bytes body = StoredItems.bytes(request);
        String id = UUID.randomUUID().toString();
        return retries.get().run(() -> {
            try {
                return reader.apply(resultOf(operation, transport.send(target(operation), id, body)));
            } catch (TableAnswers.MalformedException e) {
                throw new RequestFailedException(
                        operation + " of " + shownName + " has failed: " + e.getMessage(), true);
            }
        });
    }

    private JsonNode resultOf(String operation, Answer answer) {
        JsonNode json = StoredItems.parse(answer.body);
        if (answer.status == 200 && json.isObject() && !json.has("__type")) {
            return json;
        }
        String type = json.path("__type").asText().replaceAll(".*#|:.*", "");
        String reason = type.isEmpty()
                ? ProblemText.describe(json, answer.status) + (json.isObject() ? "" : " without JSON")
                : Printable.of(
                        json.path(json.has("Message") ? "Message" : "message").asText(type));
        String message = operation + " of " + shownName + " has failed: " + reason;
        // An answer that was cut off must not pass for an empty one.
        if (answer.status == 200 || ErrorStatusException.mayPass(answer.status) || THROTTLED.contains(type)) {
            throw new RequestFailedException(message, true);
        }
        if (BAD_CREDENTIALS.contains(type) && transport.renewCredentials(type.startsWith("Expired"))) {
            throw new RequestFailedException(message + ". Renew the AWS credentials", false);
        }
        throw new RefusedException(type, message);
    }

    /** @param changes at most 25 */
    public void write(List<ItemChange> changes) {
        ArrayNode writes = JsonNodeFactory.instance.arrayNode();
        long sizeBytes = 0;
        for (ItemChange change : changes) {
            Bytes json = WireItems.bytes(change.item() instanceof Item item ? item : change.key());
            sizeBytes += json.size();
            if (sizeBytes > MAX_BATCH_BYTES && changes.size() > 1) {
                writeHalves(changes);
                return;
            }
            writes.addObject()
                    .putObject(change.item() == null ? "DeleteRequest" : "PutRequest")
                    .set(change.item() == null ? "Key" : "Item", StoredItems.raw(json));
        }
        try {
            untilProcessed(
                    writes,
                    left -> call(
                            "BatchWriteItem",
                            batch(left),
                            answer -> TableAnswers.optionalList(answer.path("UnprocessedItems"), table)));
        } catch (RefusedException e) {
            if (!e.type().equals("ValidationException")) {
                throw e;
            }
            // One invalid item fails the whole batch, and the answer does not say which.
            if (changes.size() == 1) {
                throw refusalOf(changes.getFirst().key(), e);
            }
            writeHalves(changes);
        }
    }

    private void writeHalves(List<ItemChange> changes) {
        write(changes.subList(0, changes.size() / 2));
        write(changes.subList(changes.size() / 2, changes.size()));
    }

    private static RefusedException refusalOf(Item key, RefusedException cause) {
        return new RefusedException(
                cause.type(),
                cause.getMessage() + "\nThe item's key is "
                        + Printable.of(WireItems.bytes(key).text())
                        + ". Correct it in the source. If an index refuses it, you can instead delete that index"
                        + " here, and create it after the import");
    }

    /** Reads consistently, and returns the items that exist, in any order. */
    public List<Item> read(List<Item> keys) {
        ArrayNode asked = JsonNodeFactory.instance.arrayNode();
        keys.forEach(key -> asked.add(WireItems.json(key)));
        List<Item> found = new ArrayList<>();
        untilProcessed(
                asked,
                left -> call(
                        "BatchGetItem",
                        batch(object().put("ConsistentRead", true).set("Keys", left)),
                        answer -> collect(answer, keys.getFirst().attributes().keySet(), found)));
        return found;
    }

    /** Adds the items of an answer to BatchGetItem to {@code found}, and returns its unprocessed keys. */
    private JsonNode collect(JsonNode answer, Set<String> keyNames, List<Item> found) {
        JsonNode unprocessed = TableAnswers.optionalMap(answer, "UnprocessedKeys");
        JsonNode rest = unprocessed.path(table).path("Keys");
        TableAnswers.require(unprocessed.isEmpty() || rest.isArray(), "UnprocessedKeys");
        JsonNode responses = TableAnswers.optionalMap(answer, "Responses");
        boolean hasResponses =
                responses.has(table) || (responses.isEmpty() && (responses.isObject() || !rest.isEmpty()));
        TableAnswers.require(hasResponses, "Responses");
        found.addAll(TableAnswers.optionalList(responses, table)
                .valueStream()
                .map(item -> TableAnswers.item(item, keyNames))
                .toList());
        return rest;
    }

    private ObjectNode batch(JsonNode ofTable) {
        return object().set("RequestItems", object().set(table, ofTable));
    }

    /** @param attempt sends some elements, and returns those that were not processed */
    private void untilProcessed(JsonNode all, UnaryOperator<JsonNode> attempt) {
        Retries sinceProgress = retries.get();
        for (JsonNode left = all; !left.isEmpty(); ) {
            int before = left.size();
            left = attempt.apply(left);
            if (left.size() < before) {
                sinceProgress = retries.get();
            } else {
                sinceProgress.pauseAfter(new RequestFailedException(shownName + " does not process some items", true));
            }
        }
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
