package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.gramme.it.harness.DynamoDb;
import dev.gramme.model.access.Permission;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Value;
import dev.gramme.protocol.query.StoredTable;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.OperationType;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.model.Stream;
import software.amazon.awssdk.services.dynamodb.model.StreamDescription;
import software.amazon.awssdk.services.dynamodb.model.TrimmedDataAccessException;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** DynamoDB Streams, read with AWS's SDK for Java. */
class StreamsTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer().withAccessKeys();

    private static DynamoDbStreamsClient streams;

    @BeforeAll
    static void connect() {
        RawClient raw = dynamo.client();
        streams = DynamoDbStreamsClient.builder()
                .endpointOverride(URI.create(raw.url()))
                .region(Region.EU_WEST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create(raw.keyName(), raw.secret())))
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .build();
    }

    @AfterAll
    static void close() {
        streams.close();
    }

    private static String enabled(String view) {
        return "StreamSpecification:{StreamEnabled:true, StreamViewType:'" + view + "'}";
    }

    private static String create(String name, String view) {
        return dynamo.create(table(name, "id:S").with(enabled(view)))
                .at("/TableDescription/LatestStreamArn")
                .asText();
    }

    /** Returns an iterator of the shard of the item "ann" in the table "shop". */
    private static String iterator(String arn, ShardIteratorType type, String sequenceNumber) {
        StoredTable stored = dynamo.stored("shop");
        int partition = stored.keyOf(new Item(Map.of("id", new Value.Text("ann"))))
                .token()
                .partition(stored.partitions());
        Shard shard = streams.describeStream(d -> d.streamArn(arn))
                .streamDescription()
                .shards()
                .get(partition % 4);
        return streams.getShardIterator(g -> g.streamArn(arn)
                        .shardId(shard.shardId())
                        .shardIteratorType(type)
                        .sequenceNumber(sequenceNumber))
                .shardIterator();
    }

    private static List<Record> read(String iterator, int count) {
        List<Record> records = new ArrayList<>();
        String[] next = {iterator};
        DynamoDbServer.eventually(() -> {
            GetRecordsResponse page = streams.getRecords(g -> g.shardIterator(next[0]));
            records.addAll(page.records());
            next[0] = page.nextShardIterator();
            assertThat(records).hasSizeGreaterThanOrEqualTo(count);
        });
        return records;
    }

    private static List<Record> readAll(String arn, int count) {
        return read(iterator(arn, ShardIteratorType.TRIM_HORIZON, null), count);
    }

    @ParameterizedTest
    @CsvSource({"KEYS_ONLY,false,false", "NEW_IMAGE,true,false", "OLD_IMAGE,false,true", "NEW_AND_OLD_IMAGES,true,true"
    })
    void each_change_of_an_item_is_one_record_in_the_chosen_view(String view, boolean hasNew, boolean hasOld) {
        String arn = create("shop", view);
        dynamo.put("shop", "{id:{S:'ann'}, n:{N:'1'}}", "{n:{N:'1.0'}, id:{S:'ann'}}");
        dynamo.send(
                        "UpdateItem",
                        "{TableName:'shop', Key:{id:{S:'ann'}}, UpdateExpression:'ADD n :n', ExpressionAttributeValues:{':n':{N:'1'}}}")
                .isOk();
        dynamo.send("DeleteItem", "{TableName:'shop', Key:{id:{S:'ann'}}}").isOk();

        List<Record> records = readAll(arn, 3);

        assertThat(records)
                .extracting(
                        Record::eventName,
                        each -> each.dynamodb().oldImage().get("n"),
                        each -> each.dynamodb().newImage().get("n"))
                .containsExactly(
                        tuple(OperationType.INSERT, null, hasNew ? DynamoDb.n(1) : null),
                        tuple(OperationType.MODIFY, hasOld ? DynamoDb.n(1) : null, hasNew ? DynamoDb.n(2) : null),
                        tuple(OperationType.REMOVE, hasOld ? DynamoDb.n(2) : null, null));
        assertThat(records).allSatisfy(each -> {
            assertThat(each.dynamodb().keys()).isEqualTo(Map.of("id", DynamoDb.s("ann")));
            assertThat(each.userIdentity()).isNull();
        });
        assertThat(records)
                .extracting(each -> each.dynamodb().sequenceNumber())
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void an_iterator_begins_at_a_record_after_it_or_at_the_end() {
        String arn = create("shop", "NEW_IMAGE");
        dynamo.put("shop", "{id:{S:'ann'}, n:{N:'1'}}", "{id:{S:'ann'}, n:{N:'2'}}");
        List<Record> all = readAll(arn, 2);
        String first = all.getFirst().dynamodb().sequenceNumber();

        assertThat(read(iterator(arn, ShardIteratorType.AT_SEQUENCE_NUMBER, first), 2))
                .isEqualTo(all);
        assertThat(read(iterator(arn, ShardIteratorType.AFTER_SEQUENCE_NUMBER, first), 1))
                .containsExactly(all.getLast());
        String latest = iterator(arn, ShardIteratorType.LATEST, null);
        dynamo.put("shop", "{id:{S:'ann'}, n:{N:'3'}}");
        assertThat(read(latest, 1).getFirst().dynamodb().newImage()).containsEntry("n", DynamoDb.n(3));
        assertThatThrownBy(() -> iterator(arn, ShardIteratorType.AT_SEQUENCE_NUMBER, "29" + first.substring(2)))
                .isInstanceOf(TrimmedDataAccessException.class);
    }

    @Test
    void an_expired_item_is_removed_by_the_service() {
        String arn = create("shop", "OLD_IMAGE");
        dynamo.send(
                        "UpdateTimeToLive",
                        "{TableName:'shop', TimeToLiveSpecification:{Enabled:true, AttributeName:'end'}}")
                .isOk();
        dynamo.put("shop", "{id:{S:'ann'}, end:{N:'" + (System.currentTimeMillis() / 1_000 - 60) + "'}}");
        dynamo.runUpkeep();

        Record removal = readAll(arn, 2).getLast();

        assertThat(removal.eventName()).isEqualTo(OperationType.REMOVE);
        assertThat(removal.userIdentity().principalId()).isEqualTo("dynamodb.amazonaws.com");
        assertThat(removal.userIdentity().type()).isEqualTo("Service");
    }

    @Test
    void a_stream_is_switched_on_and_off_and_outlives_other_changes_of_its_table() {
        dynamo.create(table("shop", "id:S"));
        dynamo.put("shop", "{id:{S:'ann'}, n:{N:'1'}}");
        String off = "{TableName:'shop', StreamSpecification:{StreamEnabled:false}}";
        dynamo.send("UpdateTable", off).isInvalid("no stream to disable");
        String on = "{TableName:'shop', " + enabled("OLD_IMAGE") + "}";
        String arn = dynamo.send("UpdateTable", on)
                .at("/TableDescription/LatestStreamArn")
                .asText();
        dynamo.send("UpdateTable", on).isInvalid("already has an enabled stream");
        dynamo.send("UpdateTable", "{TableName:'shop', DeletionProtectionEnabled:false}")
                .isOk();
        dynamo.put("shop", "{id:{S:'ann'}, n:{N:'2'}}");

        assertThat(readAll(arn, 1).getFirst().dynamodb().oldImage()).containsEntry("n", DynamoDb.n(1));
        dynamo.send("UpdateTable", off).isOk().lacks("/TableDescription/StreamSpecification");
        assertThatThrownBy(() -> streams.describeStream(d -> d.streamArn(arn + "0")))
                .isInstanceOf(ResourceNotFoundException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"disabled", "replaced", "deleted"})
    @Tag("slow")
    void an_ended_stream_has_all_earlier_records_and_then_closes_its_shards(String how) {
        String arn = create("shop", "NEW_IMAGE");
        String next = iterator(arn, ShardIteratorType.LATEST, null);
        dynamo.put("shop", "{id:{S:'ann'}, n:{N:'1'}}", "{id:{S:'ann'}, n:{N:'2'}}");
        if (how.equals("deleted")) {
            dynamo.send("DeleteTable", "{TableName:'shop'}").isOk();
            dynamo.runUpkeep();
        } else {
            dynamo.send("UpdateTable", "{TableName:'shop', StreamSpecification:{StreamEnabled:false}}")
                    .isOk();
            dynamo.put("shop", "{id:{S:'ann'}, n:{N:'3'}}");
        }
        if (how.equals("replaced")) {
            String second = dynamo.send("UpdateTable", "{TableName:'shop', " + enabled("OLD_IMAGE") + "}")
                    .at("/TableDescription/LatestStreamArn")
                    .asText();
            dynamo.put("shop", "{id:{S:'ann'}, n:{N:'4'}}");
            assertThat(readAll(second, 1))
                    .extracting(each -> each.dynamodb().oldImage().get("n"))
                    .containsExactly(DynamoDb.n(3));
        }

        assertThat(readToEnd(next))
                .extracting(each -> each.dynamodb().newImage().get("n"))
                .containsExactly(DynamoDb.n(1), DynamoDb.n(2));
        assertThat(streams.listStreams(l -> l.tableName("shop")).streams())
                .extracting(Stream::streamArn)
                .contains(arn);
        DynamoDbServer.eventually(
                () -> assertThat(describe(arn).streamStatusAsString()).isEqualTo("DISABLED"));
        List<Record> all = new ArrayList<>();
        for (Shard shard : describe(arn).shards()) {
            String ending = shard.sequenceNumberRange().endingSequenceNumber();
            List<Record> records =
                    readToEnd(after(arn, shard, shard.sequenceNumberRange().startingSequenceNumber()));
            assertThat(records)
                    .allMatch(each -> each.dynamodb().sequenceNumber().compareTo(ending) < 0);
            assertThat(readToEnd(after(arn, shard, ending))).isEmpty();
            all.addAll(records);
        }
        assertThat(all).hasSize(2);
    }

    private static StreamDescription describe(String arn) {
        return streams.describeStream(d -> d.streamArn(arn)).streamDescription();
    }

    private static String after(String arn, Shard shard, String number) {
        return streams.getShardIterator(g -> g.streamArn(arn)
                        .shardId(shard.shardId())
                        .shardIteratorType(ShardIteratorType.AFTER_SEQUENCE_NUMBER)
                        .sequenceNumber(number))
                .shardIterator();
    }

    private static List<Record> readToEnd(String iterator) {
        List<Record> records = new ArrayList<>();
        String[] next = {iterator};
        DynamoDbServer.eventually(() -> {
            GetRecordsResponse page = streams.getRecords(g -> g.shardIterator(next[0]));
            records.addAll(page.records());
            next[0] = page.nextShardIterator();
            assertThat(next[0]).isNull();
        });
        return records;
    }

    @Test
    void only_the_beginning_of_a_stream_is_refused_if_the_silent_members_could_write_alone() {
        dynamo.create(table("shop", "id:S"));
        create("bank", "KEYS_ONLY");
        dynamo.silentMembers = List.of(dynamo.node().id());

        dynamo.send("UpdateTable", "{TableName:'shop', " + enabled("KEYS_ONLY") + "}")
                .fails(503, "ServiceUnavailable", "could decide some keys alone");
        dynamo.send("UpdateTable", "{TableName:'bank', StreamSpecification:{StreamEnabled:false}}")
                .isOk();

        assertThat(dynamo.stored("shop").bucket().stream()).isNull();
        assertThat(dynamo.stored("bank").bucket().stream()).isNull();
    }

    @Test
    void streams_and_their_four_shards_are_listed_in_pages() {
        // The streams of other tests outlive their tables, and are listed after these.
        String other = create("abacus", "KEYS_ONLY");
        dynamo.send("DeleteTable", "{TableName:'abacus'}").isOk();
        String arn = create("abacus", "KEYS_ONLY");
        String third = create("atlas", "KEYS_ONLY");
        dynamo.create(table("plain", "id:S"));

        assertThat(streams.listStreams(l -> l.limit(1)).lastEvaluatedStreamArn())
                .isEqualTo(other);
        assertThat(streams.listStreams(l -> l.exclusiveStartStreamArn(other)).streams())
                .extracting(Stream::streamArn)
                .startsWith(arn, third);
        assertThat(streams.listStreams(l -> l.tableName("plain")).streams()).isEmpty();
        StreamDescription first =
                streams.describeStream(d -> d.streamArn(arn).limit(3)).streamDescription();
        StreamDescription rest = streams.describeStream(
                        d -> d.streamArn(arn).exclusiveStartShardId(first.lastEvaluatedShardId()))
                .streamDescription();
        assertThat(first.shards()).hasSize(3);
        assertThat(rest.shards())
                .singleElement()
                .extracting(Shard::shardId)
                .asString()
                .matches("shardId-[0-9]{20}-[0-9a-f]{8}");
        assertThat(rest.lastEvaluatedShardId()).isNull();
    }

    @Test
    void a_stream_needs_a_strong_table_and_the_permission_to_read_all_of_it() {
        dynamo.send(
                        "CreateTable",
                        table("carts", "id:S")
                                .with(enabled("KEYS_ONLY") + ", Tags:[{Key:'gramme:always-writable', Value:'true'}]")
                                .json())
                .isInvalid("always-writable table has no stream");
        String iterator = iterator(create("shop", "KEYS_ONLY"), ShardIteratorType.LATEST, null);

        dynamo.addKey("part", "shop/a*", Permission.READ)
                .send("GetRecords", "{ShardIterator:'%s'}", iterator)
                .isRefused("AccessDeniedException");
        dynamo.send("GetRecords", "{ShardIterator:'nonsense'}").isInvalid("Invalid ShardIterator");
    }
}
