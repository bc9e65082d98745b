package dev.gramme.tools.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.WireItems;
import dev.gramme.protocol.migration.CopyPosition;
import dev.gramme.protocol.migration.LiveSource;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Makes the requests of a live migration to its source, and accounts for their read capacity. */
public final class SourceTable implements LiveSource {
    private static final int BYTES_PER_UNIT = 4_096;

    private final TableClient client;
    private final int pageItems;
    private final LongConsumer pay;

    /** @param pay receives the read capacity units of each read, and may wait */
    public SourceTable(TableClient client, int pageItems, LongConsumer pay) {
        this.client = client;
        this.pageItems = pageItems;
        this.pay = pay;
    }

    /** Returns the answer to DescribeTable. */
    public ObjectNode describe() {
        return (ObjectNode) client.call("DescribeTable", client.request());
    }

    @Override
    public String latestStream() {
        return describe().at("/Table/LatestStreamArn").asText("");
    }

    @Override
    public Listing shards(String stream) {
        ObjectNode request = TableClient.object().put("StreamArn", stream);
        Set<String> shards = new TreeSet<>();
        String status = "";
        String last;
        do {
            JsonNode page = client.call("DescribeStream", request).path("StreamDescription");
            status = status.isEmpty() ? page.path("StreamStatus").asText() : status;
            page.path("Shards")
                    .forEach(shard -> shards.add(shard.path("ShardId").asText()));
            last = page.path("LastEvaluatedShardId").asText("");
            request.put("ExclusiveStartShardId", last);
        } while (!last.isEmpty());
        return new Listing(status, shards);
    }

    @Override
    public String iterator(String stream, String shard, String afterSequence) throws GoneException {
        ObjectNode request = TableClient.object().put("StreamArn", stream).put("ShardId", shard);
        if (afterSequence.isEmpty()) {
            request.put("ShardIteratorType", "TRIM_HORIZON");
        } else {
            request.put("ShardIteratorType", "AFTER_SEQUENCE_NUMBER").put("SequenceNumber", afterSequence);
        }
        return callShard("GetShardIterator", request).path("ShardIterator").asText();
    }

    @Override
    public @Nullable Records records(String iterator) throws GoneException {
        try {
            JsonNode page = callShard("GetRecords", TableClient.object().put("ShardIterator", iterator));
            return new Records(
                    page.path("Records")
                            .valueStream()
                            .map(each -> record(each.path("dynamodb")))
                            .toList(),
                    page.path("NextShardIterator").textValue());
        } catch (TableClient.RefusedException e) {
            if (e.type().equals("ExpiredIteratorException")) {
                return null;
            }
            throw e;
        }
    }

    private static StreamRecord record(JsonNode json) {
        return new StreamRecord(
                json.path("SequenceNumber").asText(),
                1_000 * json.path("ApproximateCreationDateTime").asLong(),
                WireItems.item(json.path("Keys")));
    }

    private JsonNode callShard(String operation, ObjectNode request) throws GoneException {
        try {
            return client.call(operation, request);
        } catch (TableClient.RefusedException e) {
            if (e.isGone()) {
                throw new GoneException(e);
            }
            throw e;
        }
    }

    @Override
    public List<Item> read(List<Item> keys) {
        List<Item> found = client.read(keys);
        // Each item is rounded up by itself, and a missing one costs a unit too.
        pay.accept(found.stream().mapToLong(item -> units(item.itemBytes())).sum() + keys.size() - found.size());
        return found;
    }

    @Override
    public Items scan(int segment, Item afterKey) {
        ObjectNode request = client.request()
                .put("ConsistentRead", true)
                .put("Segment", segment)
                .put("TotalSegments", CopyPosition.SEGMENTS)
                .put("Limit", pageItems);
        if (!afterKey.equals(Item.EMPTY)) {
            request.set("ExclusiveStartKey", WireItems.json(afterKey));
        }
        JsonNode page = client.call("Scan", request);
        List<Item> items = page.path("Items").valueStream().map(WireItems::item).toList();
        pay.accept(units(items.stream().mapToLong(Item::itemBytes).sum()));
        JsonNode last = page.path("LastEvaluatedKey");
        return new Items(items, last.isEmpty() ? null : WireItems.item(last));
    }

    private static long units(long bytes) {
        return Math.max(1, Math.ceilDiv(bytes, BYTES_PER_UNIT));
    }
}
