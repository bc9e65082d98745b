package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The ways in which a development node follows DynamoDB Local instead of AWS. */
class DevelopmentTablesTest {
    @RegisterExtension
    static final DynamoDbServer dynamo =
            new DynamoDbServer().with("lenient-tables", "true").with("test-tables", "true");

    private static final String ID = "{AttributeName:'id', AttributeType:'S'}";
    private static final String ZIP = "{AttributeName:'zip', AttributeType:'S'}";

    @Test
    void a_table_with_an_index_may_define_an_unused_attribute() {
        TableSpec shop = table("shop", "id:S").with("AttributeDefinitions:[" + ID + ", " + ZIP + "]");

        dynamo.send("CreateTable", shop.json()).isInvalid("does not exactly match");
        dynamo.create(shop.global("again", TableSpec.ALL, "id:S"))
                .has("/TableDescription/AttributeDefinitions", "[" + ID + "]");
    }

    @Test
    void the_item_count_is_exact_at_once_also_after_deletes() {
        dynamo.create(table("shop", "id:S", "n:N"));
        dynamo.send("DescribeTable", "{TableName:'shop'}").has("/Table/ItemCount", "0");
        for (int n = 0; n < 30; n++) {
            dynamo.put("shop", "{id:{S:'a'}, n:{N:'" + n + "'}}");
        }
        dynamo.send("DeleteItem", "{TableName:'shop', Key:{id:{S:'a'}, n:{N:'0'}}}")
                .isOk();

        dynamo.send("DescribeTable", "{TableName:'shop'}").has("/Table/ItemCount", "29");
    }

    @Test
    void a_stream_has_one_shard_and_outlasts_a_change_of_its_table() {
        JsonNode arn = dynamo.create(table("shop", "id:S")
                        .with("StreamSpecification:{StreamEnabled:true, StreamViewType:'KEYS_ONLY'}"))
                .at("/TableDescription/LatestStreamArn");

        dynamo.send("UpdateTable", "{TableName:'shop', TableClass:'STANDARD'}")
                .has("/TableDescription/LatestStreamArn", arn.toString());

        assertThat(dynamo.send("DescribeStream", "{StreamArn:%s}", arn).at("/StreamDescription/Shards"))
                .hasSize(1);
    }

    @Test
    void a_new_index_needs_definitions_only_for_attributes_that_the_table_lacks() {
        dynamo.create(table("shop", "id:S"));
        String update = """
        {TableName:'shop', AttributeDefinitions:[%s], GlobalSecondaryIndexUpdates:[{Create:{IndexName:'byZip',
         KeySchema:[{AttributeName:'zip', KeyType:'HASH'}, {AttributeName:'id', KeyType:'RANGE'}],
         Projection:{ProjectionType:'ALL'}}}]}""";

        dynamo.send("UpdateTable", update, ID).isInvalid("not defined");
        dynamo.send("UpdateTable", update, ZIP).isOk();
    }
}
