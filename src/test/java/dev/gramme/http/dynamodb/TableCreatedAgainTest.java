package dev.gramme.http.dynamodb;

import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.gramme.model.bucket.Catalogue;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class TableCreatedAgainTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer();

    private static final String KEY = "{id:{S:'ann'},seq:{S:'1'}}";
    private static final String ANN = "ExpressionAttributeValues:{':v':{S:'ann'}}";
    private static final String WHERE = " WHERE id=? AND seq=?', Parameters:[{S:'ann'},{S:'1'}]}";

    static Stream<Arguments> requests() {
        String item = "{TableName:'shop', Item:" + KEY + "}";
        String key = "{TableName:'shop', Key:" + KEY + "}";
        String query = "{TableName:'shop', " + ANN + ", KeyConditionExpression:";
        String select = "{Statement:'SELECT * FROM shop" + WHERE;
        String delete = "{Statement:'DELETE FROM shop" + WHERE;
        return Stream.of(
                arguments("GetItem", key),
                arguments("PutItem", item),
                arguments(
                        "PutItem",
                        "{TableName:'shop', ConditionExpression:'attribute_not_exists(id)', Item:" + KEY + "}"),
                arguments("UpdateItem", key),
                arguments("DeleteItem", key),
                arguments("BatchGetItem", "{RequestItems:{shop:{Keys:[" + KEY + "]}}}"),
                arguments("BatchWriteItem", "{RequestItems:{shop:[{PutRequest:{Item:" + KEY + "}}]}}"),
                arguments("TransactGetItems", "{TransactItems:[{Get:" + key + "}]}"),
                arguments("TransactWriteItems", "{TransactItems:[{Put:" + item + "}]}"),
                arguments("Query", query + "'id = :v'}"),
                arguments("Query", query + "'id = :v', IndexName:'local', ConsistentRead:true}"),
                arguments("Query", query + "'city = :v', IndexName:'global'}"),
                arguments("Scan", "{TableName:'shop'}"),
                arguments("Scan", "{TableName:'shop', IndexName:'global'}"),
                arguments("ExecuteStatement", select),
                arguments("ExecuteStatement", delete),
                arguments("BatchExecuteStatement", "{Statements:[" + select + "]}"),
                arguments("ExecuteTransaction", "{TransactStatements:[" + delete + "]}"));
    }

    @BeforeEach
    void the_next_request_finds_the_deleted_table() {
        TableSpec shop = TableSpec.table("shop", "id:S", "seq:S")
                .local("local", TableSpec.ALL, "id:S", "city:S")
                .global("global", TableSpec.ALL, "city:S");
        dynamo.create(shop);
        dynamo.put("shop", KEY);
        Catalogue before = dynamo.node().buckets().catalogue();
        dynamo.send("DeleteTable", "{TableName:'shop'}").isOk();
        dynamo.create(shop);
        dynamo.staleCatalogue.set(before);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void a_request_during_which_the_news_comes_fails_and_its_retry_succeeds(String operation, String json) {
        dynamo.send(operation, json).fails(500, "InternalServerError", "has just been deleted");
        dynamo.send(operation, json).isOk();
    }

    @Test
    void the_retry_of_a_transaction_writes_to_the_new_table() {
        String json = "{ClientRequestToken:'once', TransactItems:[{Put:{TableName:'shop', Item:" + KEY + "}}]}";
        dynamo.send("TransactWriteItems", json).fails(500, "InternalServerError");

        dynamo.send("TransactWriteItems", json).isOk();

        dynamo.get("shop", KEY).has("/Item", KEY);
    }
}
