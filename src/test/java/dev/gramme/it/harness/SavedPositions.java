package dev.gramme.it.harness;

import static dev.gramme.it.harness.DynamoDb.s;
import static dev.gramme.it.harness.Values.ok;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.model.StreamRecord;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/**
 * Readers of a history, a stream of keys and a table's stream, which save their positions, iterators and sequence
 * numbers. Every node must continue from each of them, whichever version has issued it.
 */
public final class SavedPositions {
    private static final String HISTORY = "ledger";
    private static final String KEYS = "posts";
    private static final String TABLE = "events";

    /** Where the readers were after this number of writes. */
    private record Saved(int writes, String history, String keys, String iterator, String sequenceNumber) {}

    private final List<String> written = new ArrayList<>();
    private final List<Saved> saved = new ArrayList<>();
    private final String streamArn;
    private String shardId = "";

    /** Creates the streams, and saves the first positions. All members must be up. */
    public SavedPositions(TestNode node) {
        String json = "application/json";
        ok(node.put(
                "/v1/buckets/" + HISTORY,
                "{\"consistency\":\"strong\",\"changes\":\"history\"}",
                "Content-Type",
                json));
        ok(node.put("/v1/buckets/" + KEYS, "{\"quorum\":\"local\",\"changes\":\"keys\"}", "Content-Type", json));
        try (DynamoDbClient tables = DynamoDb.at(node, "any", "any")) {
            streamArn = tables.createTable(DynamoDb.simpleTable(TABLE)
                            .streamSpecification(
                                    stream -> stream.streamEnabled(true).streamViewType(StreamViewType.NEW_IMAGE))
                            .build())
                    .tableDescription()
                    .latestStreamArn();
        }
        write(node);
        try (DynamoDbStreamsClient streams = streams(node)) {
            Awaitility.await()
                    .pollDelay(Duration.ZERO)
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> findShard(streams));
            saved.add(readRest(node, streams, new Saved(0, "start", "start", oldest(streams), "0")));
        }
    }

    /** Writes through each node, and then reads at each node from all saved positions. */
    public void writeAndResume(List<TestNode> nodes) {
        nodes.forEach(this::write);
        List<Saved> earlier = List.copyOf(saved);
        for (TestNode node : nodes) {
            try (DynamoDbStreamsClient streams = streams(node)) {
                for (Saved from : earlier) {
                    readRest(node, streams, from);
                    readTable(streams, after(streams, from.sequenceNumber()), from);
                }
                if (node == nodes.getLast()) {
                    saved.add(readRest(node, streams, earlier.getLast()));
                }
            }
        }
    }

    private void write(TestNode node) {
        String name = "write-" + written.size();
        ok(node.put("/v1/kv/" + HISTORY + "/ann", "{\"name\":\"" + name + "\"}", "Content-Type", "application/json"));
        ok(node.put("/v1/kv/" + KEYS + "/" + name, "{\"name\":\"" + name + "\"}", "Content-Type", "application/json"));
        try (DynamoDbClient tables = DynamoDb.at(node, "any", "any")) {
            tables.putItem(put -> put.tableName(TABLE).item(Map.of("id", s("ann"), "name", s(name))));
        }
        written.add(name);
    }

    /** Checks that all streams have the writes since {@code from}, and returns where they end. */
    private Saved readRest(TestNode node, DynamoDbStreamsClient streams, Saved from) {
        GetRecordsResponse last = readTable(streams, from.iterator(), from);
        return new Saved(
                written.size(),
                readBucket(node, HISTORY, from.history(), since(from)),
                readBucket(node, KEYS, from.keys(), since(from)),
                last.nextShardIterator(),
                last.records().getLast().dynamodb().sequenceNumber());
    }

    private List<String> since(Saved from) {
        return written.subList(from.writes(), written.size());
    }

    /** Returns the next position. */
    private static String readBucket(TestNode node, String bucket, String after, List<String> expected) {
        List<String> names = new ArrayList<>();
        String position = after;
        for (int attempt = 0; attempt < Retries.MAX_ATTEMPTS && !names.containsAll(expected); attempt++) {
            String path = "/v1/changes/" + bucket + "?values=json&wait=1&after=" + position;
            JsonNode page =
                    Values.json(ok(Retries.untilAnswered(() -> node.get(path))).body());
            page.path("changes")
                    .forEach(change -> names.add(change.at("/json/name").asText()));
            position = page.path("next").asText();
        }
        if (bucket.equals(HISTORY)) {
            assertThat(names).as("the history after %s at %s", after, node.id()).isEqualTo(expected);
        } else {
            assertThat(names).as("the keys after %s at %s", after, node.id()).containsAll(expected);
        }
        return position;
    }

    /** Returns the last response. */
    private GetRecordsResponse readTable(DynamoDbStreamsClient streams, String iterator, Saved from) {
        List<StreamRecord> records = new ArrayList<>();
        GetRecordsResponse page =
                GetRecordsResponse.builder().nextShardIterator(iterator).build();
        for (int attempt = 0;
                attempt < Retries.MAX_ATTEMPTS && records.size() < since(from).size();
                attempt++) {
            String next = page.nextShardIterator();
            page = streams.getRecords(get -> get.shardIterator(next));
            page.records().forEach(each -> records.add(each.dynamodb()));
        }
        assertThat(records).map(each -> each.newImage().get("name").s()).isEqualTo(since(from));
        assertThat(records)
                .map(each -> new BigInteger(each.sequenceNumber()))
                .isSorted()
                .allMatch(number -> number.compareTo(new BigInteger(from.sequenceNumber())) > 0);
        return page;
    }

    /** Looks for the shard of the table's only item. */
    private boolean findShard(DynamoDbStreamsClient streams) {
        for (Shard shard : streams.describeStream(stream -> stream.streamArn(streamArn))
                .streamDescription()
                .shards()) {
            shardId = shard.shardId();
            if (!streams.getRecords(get -> get.shardIterator(oldest(streams)))
                    .records()
                    .isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private String oldest(DynamoDbStreamsClient streams) {
        return streams.getShardIterator(get ->
                        get.streamArn(streamArn).shardId(shardId).shardIteratorType(ShardIteratorType.TRIM_HORIZON))
                .shardIterator();
    }

    private String after(DynamoDbStreamsClient streams, String sequenceNumber) {
        return streams.getShardIterator(get -> get.streamArn(streamArn)
                        .shardId(shardId)
                        .shardIteratorType(ShardIteratorType.AFTER_SEQUENCE_NUMBER)
                        .sequenceNumber(sequenceNumber))
                .shardIterator();
    }

    private static DynamoDbStreamsClient streams(TestNode node) {
        return DynamoDbStreamsClient.builder()
                .endpointOverride(URI.create(node.url()))
                .region(Region.EU_WEST_1)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("any", "any")))
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .build();
    }
}
