package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The capacity and the metrics of item collections that answers report. */
class CapacityTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer();

    private static final String UNITS = "/ConsumedCapacity/CapacityUnits";

    @ParameterizedTest
    @EnumSource
    void writes_cost_a_unit_per_kilobyte_and_reads_a_unit_or_half_per_four(TableKind kind) {
        dynamo.create(table("shop", "id:S").kind(kind));
        String key = "Key:{id:{S:'ann'}}";

        total("PutItem", "Item:{id:{S:'ann'}, note:{S:'" + "x".repeat(9_000) + "'}}")
                .has(UNITS, "9.0");
        total("GetItem", key + ", ConsistentRead:true, ProjectionExpression:'id'")
                .has(UNITS, "3.0");
        total("GetItem", key).has(UNITS, "1.5");
        total("Scan", "Select:'COUNT'").has(UNITS, "1.5");
        total("DeleteItem", key).has(UNITS, "9.0");
        total("GetItem", key).has(UNITS, "0.5");
    }

    @Test
    void a_write_pays_for_each_index_entry_that_it_changes() {
        dynamo.create(table("shop", "id:S", "nr:N")
                .local("byCode", TableSpec.KEYS_ONLY, "id:S", "code:S")
                .global("byCity", TableSpec.KEYS_ONLY, "city:S"));
        String put =
                "{TableName:'shop', Item:{id:{S:'ann'}, nr:{N:'1'}, code:{S:'c'}, city:{S:'%s'}}, ReturnConsumedCapacity:'INDEXES', ReturnItemCollectionMetrics:'SIZE'}";

        dynamo.send("PutItem", put, "Rome")
                .has(UNITS, "3.0")
                .has("/ConsumedCapacity/Table", "{CapacityUnits:1.0}")
                .has("/ConsumedCapacity/LocalSecondaryIndexes", "{byCode:{CapacityUnits:1.0}}")
                .has("/ConsumedCapacity/GlobalSecondaryIndexes", "{byCity:{CapacityUnits:1.0}}")
                .has("/ItemCollectionMetrics/ItemCollectionKey", "{id:{S:'ann'}}");
        dynamo.send("PutItem", put, "Oslo")
                .has("/ConsumedCapacity/GlobalSecondaryIndexes", "{byCity:{CapacityUnits:2.0}}")
                .lacks("/ConsumedCapacity/LocalSecondaryIndexes");
    }

    @Test
    void a_batch_pays_for_each_item() {
        dynamo.create(table("shop", "id:N"));

        dynamo.send(
                        "BatchWriteItem",
                        "{RequestItems:{shop:[{PutRequest:{Item:{id:{N:'1'}}}}, {PutRequest:{Item:{id:{N:'2'}}}}]}, ReturnConsumedCapacity:'TOTAL'}")
                .has("/ConsumedCapacity", "[{TableName:'shop', CapacityUnits:2.0}]");
        dynamo.send(
                        "BatchGetItem",
                        "{RequestItems:{shop:{Keys:[{id:{N:'1'}}, {id:{N:'2'}}]}}, ReturnConsumedCapacity:'TOTAL'}")
                .has("/ConsumedCapacity", "[{TableName:'shop', CapacityUnits:1.0}]");
    }

    @Test
    void a_local_index_pays_for_each_item_that_it_fetches_from_the_table() {
        dynamo.create(table("shop", "id:S", "nr:N").local("byCode", TableSpec.KEYS_ONLY, "id:S", "code:S"));
        for (int nr = 0; nr < 3; nr++) {
            dynamo.put("shop", "{id:{S:'ann'}, nr:{N:'" + nr + "'}, code:{S:'c'}, note:{S:'x'}}");
        }
        String query =
                "IndexName:'byCode', ConsistentRead:true, KeyConditionExpression:'id = :i', ExpressionAttributeValues:{':i':{S:'ann'}}, ";

        total("Query", query + "Select:'ALL_ATTRIBUTES'").has(UNITS, "4.0");
        total("Query", query + "ProjectionExpression:'note'").has(UNITS, "4.0");
        total("Query", query + "ProjectionExpression:'code'").has(UNITS, "1.0");
    }

    private static Answer total(String operation, String parameters) {
        return dynamo.send(operation, "{TableName:'shop', ReturnConsumedCapacity:'TOTAL', %s}", parameters);
    }
}
