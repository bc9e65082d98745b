package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The definitions that only a development node accepts. */
class LenientTablesTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer().with("lenient-tables", "true");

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
