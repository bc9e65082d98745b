package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import jakarta.ws.rs.PUT;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings, questions and corner cases that tools and applications bring from DynamoDB. */
class ProductionTablesTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer().with("encrypted-volumes", "true");

    private static final String SHOP = "{TableName:'shop'}";
    private static final String RECOVERY =
            "{TableName:'shop', PointInTimeRecoverySpecification:{PointInTimeRecoveryEnabled:%s}}";
    private static final String PUT = "{Put:{TableName:'shop', Item:{id:{S:'b'}}}}";

    @BeforeEach
    void create() {
        dynamo.create(
                table("shop", "id:S")
                        .global("by_town", TableSpec.ALL, "town:S")
                        .with(
                                "SSESpecification:{Enabled:true}, StreamSpecification:{StreamEnabled:true, StreamViewType:'KEYS_ONLY'}"));
    }

    @Test
    void only_a_declared_feature_is_switched_on_and_any_is_switched_off() {
        dynamo.send("DescribeTable", SHOP).has("/Table/SSEDescription/Status", "'ENABLED'");
        dynamo.send("UpdateContinuousBackups", RECOVERY, true).isInvalid("--scheduled-backups");
        dynamo.send("UpdateContinuousBackups", RECOVERY, false).isOk();
        dynamo.send("UpdateTable", "{TableName:'shop', SSESpecification:{Enabled:false}}")
                .lacks("/TableDescription/SSEDescription");
    }

    @Test
    void features_that_gramme_lacks_are_reported_as_unused() {
        assertThat(dynamo.sdk().listBackups().hasBackupSummaries()).isTrue();
        dynamo.send("DescribeKinesisStreamingDestination", SHOP)
                .is("{TableName:'shop', KinesisDataStreamDestinations:[]}");
        dynamo.send("DescribeContributorInsights", "{TableName:'none'}").isRefused("ResourceNotFoundException");
        dynamo.send("DescribeBackup", "{BackupArn:'arn'}").isRefused("BackupNotFoundException");
    }

    @Test
    void a_key_of_the_wrong_type_cancels_a_transaction_and_an_empty_one_is_invalid() {
        dynamo.send("TransactWriteItems", "{TransactItems:[%s, {Delete:{TableName:'shop', Key:{id:{N:'1'}}}}]}", PUT)
                .has("/CancellationReasons/0/Code", "'None'")
                .has("/CancellationReasons/1/Code", "'ValidationError'");
        dynamo.send(
                        "TransactWriteItems",
                        "{TransactItems:[{Update:{TableName:'shop', Key:{id:{S:'a'}}, UpdateExpression:'SET town = :t', ExpressionAttributeValues:{':t':{S:''}}}}]}")
                .isInvalid("empty string");
    }

    @Test
    void a_repeated_transaction_consumes_reads() {
        for (String units : List.of("WriteCapacityUnits", "ReadCapacityUnits")) {
            dynamo.send(
                            "TransactWriteItems",
                            "{TransactItems:[%s], ClientRequestToken:'t', ReturnConsumedCapacity:'TOTAL'}",
                            PUT)
                    .has("/ConsumedCapacity/0/" + units, "2.0");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0e200, overflow",
        "0e-200, underflow",
        "1e2147483647, overflow",
        "1e-9999999999, underflow",
        "1e9223372036854775808, cannot be converted"
    })
    void the_range_of_exponents_holds_for_every_number(String number, String message) {
        dynamo.send("PutItem", "{TableName:'shop', Item:{id:{S:'a'}, fine:{N:'0e125'}, n:{N:'%s'}}}", number)
                .isInvalid(message);
    }

    @Test
    void the_size_of_an_update_is_checked_before_its_condition() {
        dynamo.send(
                        "UpdateItem",
                        "{TableName:'shop', Key:{id:{S:'a'}}, UpdateExpression:'SET x = :v, y = :v', ConditionExpression:'attribute_exists(id)', ExpressionAttributeValues:{':v':{S:'%s'}}}",
                        "v".repeat(210_000))
                .isInvalid("size");
    }

    @Test
    void a_new_index_ignores_the_definitions_of_other_attributes() {
        dynamo.send("UpdateTable", """
        {TableName:'shop',
         AttributeDefinitions:[{AttributeName:'zip', AttributeType:'S'}, {AttributeName:'id', AttributeType:'N'}],
         GlobalSecondaryIndexUpdates:[{Create:{IndexName:'by_zip', Projection:{ProjectionType:'ALL'},
           KeySchema:[{AttributeName:'zip', KeyType:'HASH'}]}}]}""")
                .has("/TableDescription/AttributeDefinitions/0", "{AttributeName:'id', AttributeType:'S'}");
    }

    @Test
    void an_empty_shard_is_read_from_after_its_start_and_filters_are_checked() {
        JsonNode arn = dynamo.send("DescribeTable", SHOP).at("/Table/LatestStreamArn");
        JsonNode shard = dynamo.send("DescribeStream", "{StreamArn:%s}", arn).at("/StreamDescription/Shards/0");
        dynamo.send(
                        "GetShardIterator",
                        "{StreamArn:%s, ShardId:%s, ShardIteratorType:'AFTER_SEQUENCE_NUMBER', SequenceNumber:%s}",
                        arn,
                        shard.get("ShardId"),
                        shard.at("/SequenceNumberRange/StartingSequenceNumber"))
                .isOk();
        dynamo.send("DescribeStream", "{StreamArn:%s, ShardFilter:{ShardId:%s}}", arn, shard.get("ShardId"))
                .isInvalid("type");
        dynamo.send("DescribeStream", "{StreamArn:%s, ShardFilter:{Type:'CHILD_SHARDS', ShardId:'x'}}", arn)
                .isInvalid("shardId");
    }

    @Test
    void the_sdk_reads_a_compressed_answer_and_accepts_its_checksum() {
        dynamo.put("shop", "{id:{S:'a'}, text:{S:'" + "long ".repeat(2_000) + "'}}");
        var answer = dynamo.sdk()
                .scan(scan -> scan.tableName("shop")
                        .overrideConfiguration(request -> request.putHeader("Accept-Encoding", "gzip")));

        assertThat(answer.items().getFirst().get("text").s()).hasSize(10_000);
        assertThat(answer.sdkHttpResponse().firstMatchingHeader("Content-Encoding"))
                .contains("gzip");
    }
}
