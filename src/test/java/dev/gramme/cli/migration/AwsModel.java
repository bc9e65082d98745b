package dev.gramme.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Value;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.table.TableClient;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A table and its stream, as AWS's API reference describes them; nothing here was recorded from DynamoDB. The
 * application writes between any two requests. Records arrive late and expire after 24 hours, shards roll over and
 * split, iterators expire, and any answer may be throttled, short or empty.
 */
final class AwsModel implements TableClient.Transport {
    static final long HOUR = 3_600_000;
    private static final int KEYS = 128;
    private static final List<String> THROTTLED = List.of(
            "ThrottlingException",
            "ProvisionedThroughputExceededException",
            "RequestLimitExceeded",
            "LimitExceededException");

    final NavigableMap<Integer, Item> items = new TreeMap<>();

    /** The errors that were answered, and other rare events. */
    final Set<String> seen = new TreeSet<>();

    long nowMillis = 500_000 * HOUR;
    String stream = "first";
    String status = "ENABLED";
    boolean isWritten = true;
    boolean rollsOver = true;

    private final Random random;
    private final NavigableMap<String, ModelShard> shards = new TreeMap<>();
    private final Deque<Integer> unpublished = new ArrayDeque<>();
    private int serial = 100_000;
    private boolean areWritersStopped;

    private record Event(int key, long millis) {}

    private final class ModelShard {
        final List<Event> events = new ArrayList<>();
        final long openedMillis = nowMillis;
        final String id = "shard-" + serial++;
        final String parent;
        final int from;
        final int to;
        long closedMillis = Long.MAX_VALUE;
        int trimmed;

        ModelShard(String parent, int from, int to) {
            this.parent = parent;
            this.from = from;
            this.to = to;
        }

        boolean isOpen() {
            return closedMillis == Long.MAX_VALUE;
        }
    }

    AwsModel(Random random) {
        this.random = random;
        IntStream.range(0, KEYS).forEach(this::put);
        open(null, 0, KEYS);
    }

    private void open(String parent, int from, int to) {
        ModelShard shard = new ModelShard(parent, from, to);
        shards.put(shard.id, shard);
    }

    boolean isOpen(String shard) {
        return shards.containsKey(shard) && shards.get(shard).isOpen();
    }

    void stopWriters() {
        isWritten = false;
        areWritersStopped = true;
    }

    private static Item key(int key) {
        return new Item(Map.of("id", new Value.Text("" + key)));
    }

    private void put(int key) {
        items.put(key, key(key).with("version", new Value.Text("" + serial++)));
    }

    void write() {
        int key = random.nextInt(KEYS);
        if (random.nextInt(3) > 0 || items.remove(key) == null) {
            put(key);
        }
        unpublished.add(key);
    }

    void passHours(int hours) {
        for (int i = 0; i < 2 * hours; i++) {
            step(HOUR / 2);
        }
    }

    /** As a Gramme cluster does that loses most of its disks. */
    void loseRecords() {
        publish();
        shards.values().forEach(shard -> shard.trimmed = shard.events.size());
    }

    void step(long millis) {
        if (millis > 1_000 || random.nextInt(4) == 0) {
            publish();
        }
        nowMillis += millis;
        if (isWritten && random.nextInt(3) == 0) {
            write();
        }
        shards.values().removeIf(shard -> shard.closedMillis < nowMillis - 24 * HOUR);
        for (ModelShard shard : List.copyOf(shards.values())) {
            while (shard.trimmed < shard.events.size()
                    && shard.events.get(shard.trimmed).millis < nowMillis - 24 * HOUR) {
                shard.trimmed++;
            }
            if (rollsOver
                    && shard.isOpen()
                    && (nowMillis - shard.openedMillis >= 4 * HOUR
                            || (shards.size() < 12 && random.nextInt(150) == 0))) {
                rollOver(shard);
            }
        }
    }

    private void rollOver(ModelShard shard) {
        shard.closedMillis = nowMillis;
        int middle = shard.to - shard.from > KEYS / 4 && random.nextBoolean() ? (shard.from + shard.to) / 2 : shard.to;
        open(shard.id, shard.from, middle);
        if (middle < shard.to) {
            seen.add("split");
            open(shard.id, middle, shard.to);
        }
    }

    private Stream<ModelShard> openShards() {
        return shards.values().stream().filter(ModelShard::isOpen);
    }

    private void publish() {
        for (int key : unpublished) {
            openShards()
                    .filter(shard -> shard.from <= key && key < shard.to)
                    .forEach(shard -> shard.events.add(new Event(key, nowMillis)));
        }
        unpublished.clear();
    }

    @Override
    public TableClient.Answer send(String target, String id, Bytes body) {
        step(random.nextInt(200));
        JsonNode answer = random.nextInt(10) == 0
                ? error(THROTTLED.get(random.nextInt(THROTTLED.size())))
                : answer(target, StoredItems.parse(body));
        return random.nextInt(50) == 0
                ? new TableClient.Answer(random.nextBoolean() ? 500 : 200, Bytes.utf8("{\"cut"))
                : new TableClient.Answer(answer.has("__type") ? 400 : 200, StoredItems.bytes(answer));
    }

    private JsonNode answer(String target, JsonNode request) {
        return switch (target) {
            case "DynamoDB_20120810.DescribeTable" -> describeTable();
            case "DynamoDB_20120810.BatchGetItem" -> read(request.at("/RequestItems/orders"));
            case "DynamoDB_20120810.Scan" -> scan(request);
            case "DynamoDBStreams_20120810.DescribeStream" ->
                describe(request.path("ExclusiveStartShardId").asText());
            case "DynamoDBStreams_20120810.GetShardIterator" -> iterator(request);
            case "DynamoDBStreams_20120810.GetRecords" ->
                records(request.path("ShardIterator").asText().split("/"));
            default -> error("UnknownOperationException");
        };
    }

    private JsonNode error(String type) {
        seen.add(type);
        return TableClient.object().put("__type", "com.amazonaws.dynamodb.v20120810#" + type);
    }

    private JsonNode describeTable() {
        ObjectNode table = TableClient.object().put("LatestStreamArn", stream);
        table.putArray("KeySchema").addObject().put("AttributeName", "id").put("KeyType", "HASH");
        return TableClient.object().set("Table", table);
    }

    private JsonNode describe(String after) {
        ObjectNode page = TableClient.object();
        for (String id : shards.tailMap(after, false).keySet()) {
            ModelShard shard = shards.get(id);
            ObjectNode range = page.withArrayProperty("Shards")
                    .addObject()
                    .put("ShardId", id)
                    .put("ParentShardId", shard.parent)
                    .putObject("SequenceNumberRange")
                    .put("StartingSequenceNumber", "0");
            // Nothing promises that a record has the ending number.
            if (!shard.isOpen()) {
                range.put("EndingSequenceNumber", "" + (shard.events.size() - shard.closedMillis % 2));
            }
            if (random.nextInt(10) == 0) {
                page.put("LastEvaluatedShardId", id);
                break;
            }
        }
        // Nothing promises that the status and the shards are of the same moment.
        if (status.equals("DISABLING") && random.nextBoolean()) {
            openShards().toList().forEach(this::rollOver);
            if (!areWritersStopped) {
                write();
            }
            publish();
            openShards().forEach(shard -> shard.closedMillis = nowMillis);
            status = "DISABLED";
            isWritten = false;
        }
        return TableClient.object().set("StreamDescription", page.put("StreamStatus", status));
    }

    private JsonNode iterator(JsonNode request) {
        String id = request.path("ShardId").asText();
        ModelShard shard = shards.get(id);
        if (shard == null) {
            return error("ResourceNotFoundException");
        }
        boolean isAfter = request.path("ShardIteratorType").asText().equals("AFTER_SEQUENCE_NUMBER");
        int index = isAfter ? request.path("SequenceNumber").asInt() : shard.trimmed;
        return index < shard.trimmed
                ? error("TrimmedDataAccessException")
                : TableClient.object().put("ShardIterator", id + "/" + (isAfter ? index + 1 : index) + "/" + nowMillis);
    }

    private JsonNode records(String[] iterator) {
        ModelShard shard = shards.get(iterator[0]);
        int index = Integer.parseInt(iterator[1]);
        if (nowMillis - Long.parseLong(iterator[2]) > HOUR / 4) {
            return error("ExpiredIteratorException");
        }
        if (shard == null || index < shard.trimmed) {
            return error(shard == null ? "ResourceNotFoundException" : "TrimmedDataAccessException");
        }
        ObjectNode page = TableClient.object();
        for (int end = Math.min(shard.events.size(), index + 4 * random.nextInt(3)); index < end; index++) {
            Event event = shard.events.get(index);
            page.withArrayProperty("Records")
                    .addObject()
                    .putObject("dynamodb")
                    .put("SequenceNumber", "" + index)
                    .put("ApproximateCreationDateTime", Math.floor(event.millis / 1e3))
                    .set("Keys", WireItems.json(key(event.key)));
        }
        if (page.isEmpty() && index < shard.events.size()) {
            seen.add("empty page before a record");
        }
        return shard.isOpen() || index < shard.events.size()
                ? page.put("NextShardIterator", iterator[0] + "/" + index + "/" + nowMillis)
                : page;
    }

    private JsonNode read(JsonNode request) {
        assertThat(request.path("ConsistentRead").asBoolean()).isTrue();
        assertThat(request.path("Keys")).doesNotHaveDuplicates().hasSizeBetween(1, 100);
        ObjectNode answer = TableClient.object();
        answer.putObject("Responses");
        for (JsonNode key : request.path("Keys")) {
            if (random.nextInt(10) == 0) {
                answer.withArray("/UnprocessedKeys/orders/Keys").add(key);
            } else if (items.get(key.at("/id/S").asInt()) instanceof Item item) {
                answer.withArray("/Responses/orders").insert(0, WireItems.json(item));
            }
        }
        return answer;
    }

    private JsonNode scan(JsonNode request) {
        assertThat(request.path("ConsistentRead").asBoolean()).isTrue();
        int segments = request.path("TotalSegments").asInt();
        int last = request.at("/ExclusiveStartKey/id/S")
                .asInt(request.path("Segment").asInt() - segments);
        ObjectNode page = TableClient.object();
        for (int left = random.nextInt(request.path("Limit").asInt()); left >= 0; left--) {
            last += segments;
            if (items.get(last) instanceof Item item) {
                page.withArrayProperty("Items").add(WireItems.json(item));
            }
        }
        page.put("Count", page.path("Items").size());
        return last < KEYS ? page.set("LastEvaluatedKey", WireItems.json(key(last))) : page;
    }
}
