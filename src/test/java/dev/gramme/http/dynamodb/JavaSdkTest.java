package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.DynamoDbServer.eventually;
import static dev.gramme.it.harness.DynamoDb.assertRefused;
import static dev.gramme.it.harness.DynamoDb.n;
import static dev.gramme.it.harness.DynamoDb.s;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.DynamoDb;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeAction;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.AttributeValueUpdate;
import software.amazon.awssdk.services.dynamodb.model.Condition;
import software.amazon.awssdk.services.dynamodb.model.ExpectedAttributeValue;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.PutItemRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryResponse;
import software.amazon.awssdk.services.dynamodb.model.ReturnConsumedCapacity;
import software.amazon.awssdk.services.dynamodb.model.ReturnValue;
import software.amazon.awssdk.services.dynamodb.model.UpdateItemResponse;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/** Items, expressions and pages as AWS's SDK for Java sends and reads them. */
class JavaSdkTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer().withAccessKeys();

    private static final Map<String, AttributeValue> ANN = Map.of("id", s("ann"));

    private final DynamoDbClient sdk = dynamo.sdk();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void items_are_written_under_conditions_and_updated(boolean isAlwaysWritable) {
        String table = "items-" + isAlwaysWritable;
        sdk.createTable(DynamoDb.simpleTable(table, isAlwaysWritable));
        Map<String, AttributeValue> item = Map.of(
                "id",
                s("ann"),
                "big",
                n("1234567890123456789012345678901234567.8"),
                "visits",
                n(1),
                "bytes",
                AttributeValue.fromB(SdkBytes.fromUtf8String("\0é")),
                "tags",
                AttributeValue.fromSs(List.of("a")),
                "path",
                AttributeValue.fromL(List.of(AttributeValue.fromNul(true), AttributeValue.fromBool(false))),
                "home",
                AttributeValue.fromM(Map.of("a/b", s(""), "empty", AttributeValue.fromM(Map.of()))));
        Consumer<PutItemRequest.Builder> create =
                put -> put.tableName(table).item(item).conditionExpression("attribute_not_exists(id)");

        sdk.putItem(create);
        assertRefused(() -> sdk.putItem(create), "ConditionalCheckFailedException", "The conditional request failed");
        assertThat(sdk.getItem(get -> get.tableName(table).key(ANN).consistentRead(true))
                        .item())
                .isEqualTo(item);
        UpdateItemResponse updated = sdk.updateItem(update -> update.tableName(table)
                .key(ANN)
                .updateExpression("SET home.city = :c, #p[0] = :c ADD visits :two, tags :b REMOVE big")
                .conditionExpression("visits < :two AND contains(tags, :a)")
                .expressionAttributeNames(Map.of("#p", "path"))
                .expressionAttributeValues(
                        Map.of(":c", s("Rome"), ":two", n(2), ":a", s("a"), ":b", AttributeValue.fromSs(List.of("b"))))
                .returnValues(ReturnValue.ALL_NEW)
                .returnConsumedCapacity(ReturnConsumedCapacity.TOTAL));
        assertThat(updated.attributes()).containsEntry("visits", n(3)).doesNotContainKey("big");
        assertThat(updated.consumedCapacity().capacityUnits()).isEqualTo(1);
        assertThat(sdk.getItem(get -> get.tableName(table).key(ANN)).item()).isEqualTo(updated.attributes());

        sdk.updateItem(update -> update.tableName(table)
                .key(ANN)
                .attributeUpdates(Map.of(
                        "visits",
                        AttributeValueUpdate.builder()
                                .action(AttributeAction.ADD)
                                .value(n(-1))
                                .build()))
                .expected(Map.of(
                        "visits", ExpectedAttributeValue.builder().value(n(3)).build())));
        assertThat(sdk.getItem(get -> get.tableName(table).key(ANN).attributesToGet("visits"))
                        .item())
                .isEqualTo(Map.of("visits", n(2)));
        assertThat(sdk.deleteItem(delete -> delete.tableName(table).key(ANN).returnValues(ReturnValue.ALL_OLD))
                        .attributes())
                .containsKey("home");
        assertThat(sdk.getItem(get -> get.tableName(table).key(ANN)).hasItem()).isFalse();
    }

    @Test
    void queries_and_scans_come_in_pages_from_the_table_and_its_indexes() {
        sdk.createTable(DynamoDb.simpleTable("orders")
                .keySchema(DynamoDb.key("id", "nr"))
                .attributeDefinitions(DynamoDb.definitions("id:S", "nr:N", "code:S"))
                .localSecondaryIndexes(index -> index.indexName("byCode")
                        .keySchema(DynamoDb.key("id", "code"))
                        .projection(only -> only.projectionType(ProjectionType.KEYS_ONLY)))
                .build());
        List<Map<String, AttributeValue>> all = IntStream.range(-5, 15)
                .mapToObj(i -> Map.of(
                        "id", s("ann"), "nr", n(i), "code", s("c" + (50 - i)), "city", s(i % 2 == 0 ? "Rome" : "Oslo")))
                .toList();
        sdk.batchWriteItem(batch -> batch.requestItems(Map.of(
                "orders",
                all.stream()
                        .map(item -> WriteRequest.builder()
                                .putRequest(put -> put.item(item))
                                .build())
                        .toList())));

        assertThat(numbers(query -> query.keyConditionExpression("id = :i AND nr BETWEEN :a AND :b")
                        .expressionAttributeValues(Map.of(":i", s("ann"), ":a", n(-2), ":b", n(10)))
                        .filterExpression("size(city) > :a")
                        .scanIndexForward(false)))
                .isEqualTo("10 9 8 7 6 5 4 3 2 1 0 -1 -2");
        for (boolean isConsistent : List.of(false, true)) {
            assertThat(numbers(query -> query.indexName("byCode")
                            .consistentRead(isConsistent)
                            .keyConditionExpression("id = :i AND begins_with(code, :c)")
                            .expressionAttributeValues(Map.of(":i", s("ann"), ":c", s("c5")))))
                    .isEqualTo("0 -1 -2 -3 -4 -5");
        }
        sdk.updateTable(update -> update.tableName("orders")
                .attributeDefinitions(DynamoDb.definitions("city:S", "nr:N"))
                .globalSecondaryIndexUpdates(change -> change.create(index -> index.indexName("byCity")
                        .keySchema(DynamoDb.key("city", "nr"))
                        .projection(whole -> whole.projectionType(ProjectionType.ALL)))));
        eventually(() -> assertThat(sdk.describeTable(describe -> describe.tableName("orders"))
                        .table()
                        .globalSecondaryIndexes()
                        .getFirst()
                        .indexStatus())
                .isEqualTo(IndexStatus.ACTIVE));
        assertThat(numbers(query -> query.indexName("byCity")
                        .keyConditions(Map.of(
                                "city",
                                        Condition.builder()
                                                .comparisonOperator("EQ")
                                                .attributeValueList(s("Rome"))
                                                .build(),
                                "nr",
                                        Condition.builder()
                                                .comparisonOperator("GT")
                                                .attributeValueList(n(6))
                                                .build()))))
                .isEqualTo("8 10 12 14");
        assertThat(sdk.scanPaginator(scan ->
                                scan.tableName("orders").indexName("byCity").limit(3))
                        .items())
                .containsExactlyInAnyOrderElementsOf(all);
        assertThat(IntStream.range(0, 3)
                        .boxed()
                        .flatMap(part -> sdk
                                .scanPaginator(scan -> scan.tableName("orders")
                                        .totalSegments(3)
                                        .segment(part)
                                        .limit(7))
                                .items()
                                .stream()))
                .containsExactlyInAnyOrderElementsOf(all);
        KeysAndAttributes keys = KeysAndAttributes.builder()
                .keys(List.of(Map.of("id", s("ann"), "nr", n("1.0")), Map.of("id", s("bob"), "nr", n(1))))
                .projectionExpression("code")
                .build();
        assertThat(sdk.batchGetItem(batch -> batch.requestItems(Map.of("orders", keys)))
                        .responses()
                        .get("orders"))
                .containsExactly(Map.of("code", s("c49")));
    }

    private String numbers(Consumer<QueryRequest.Builder> query) {
        return sdk
                .queryPaginator(query.andThen(pages -> pages.tableName("orders").limit(3)))
                .items()
                .stream()
                .map(item -> item.get("nr").n())
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void each_function_of_expressions_works(boolean isAlwaysWritable) {
        String table = "functions-" + isAlwaysWritable;
        sdk.createTable(DynamoDb.simpleTable(table, isAlwaysWritable));
        for (int round = 0; round < 2; round++) {
            sdk.updateItem(update -> update.tableName(table)
                    .key(ANN)
                    .updateExpression(
                            "SET visits = if_not_exists(visits, :ten) - :one, trail = list_append(if_not_exists(trail, :step), :step), city = :city ADD tags :tags")
                    .expressionAttributeValues(Map.of(
                            ":ten",
                            n(10),
                            ":one",
                            n(1),
                            ":city",
                            s("Rome"),
                            ":step",
                            AttributeValue.fromL(List.of(n(1))),
                            ":tags",
                            AttributeValue.fromNs(List.of("1", "2")))));
        }
        sdk.updateItem(update -> update.tableName(table)
                .key(ANN)
                .updateExpression("DELETE tags :tag")
                .expressionAttributeValues(Map.of(":tag", AttributeValue.fromNs(List.of("2.0")))));

        assertHolds(table, "visits = :v", n(8), n(9));
        assertHolds(table, "size(trail) = :v", n(3), n(2));
        assertHolds(table, "attribute_type(tags, :v)", s("NS"), s("SS"));
        assertHolds(table, "begins_with(city, :v)", s("Ro"), s("om"));
        assertHolds(table, "contains(tags, :v)", n(1), n(2));
        assertHolds(
                table,
                "attribute_exists(trail[2]) AND attribute_not_exists(trail[3]) AND city IN (id, :v)",
                s("Rome"),
                s("Oslo"));
        assertHolds(table, "NOT visits BETWEEN trail[0] AND :v OR city <> :v AND visits < :v", n(7), n(8));
    }

    private void assertHolds(String table, String condition, AttributeValue holds, AttributeValue fails) {
        for (AttributeValue value : List.of(holds, fails)) {
            assertThat(sdk.scan(scan -> scan.tableName(table)
                                    .consistentRead(true)
                                    .filterExpression(condition)
                                    .expressionAttributeValues(Map.of(":v", value)))
                            .count())
                    .as("%s with %s", condition, value)
                    .isEqualTo(value.equals(holds) ? 1 : 0);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void the_largest_keys_and_items_are_stored_and_a_page_ends_after_a_megabyte(boolean isAlwaysWritable) {
        String table = "large-" + isAlwaysWritable + "x".repeat(240);
        sdk.createTable(DynamoDb.simpleTable(table, isAlwaysWritable).toBuilder()
                .keySchema(DynamoDb.key("id", "nr"))
                .attributeDefinitions(DynamoDb.definitions("id:S", "nr:S"))
                .globalSecondaryIndexes(index -> index.indexName("turned")
                        .keySchema(DynamoDb.key("nr"))
                        .projection(only -> only.projectionType(ProjectionType.KEYS_ONLY)))
                .build());
        AttributeValue id = s("i".repeat(2_048));
        AttributeValue photo = AttributeValue.fromB(SdkBytes.fromByteArray(new byte[400_000]));
        for (int i = 0; i < 4; i++) {
            Map<String, AttributeValue> item = Map.of("id", id, "nr", s("n".repeat(1_023) + i), "photo", photo);
            sdk.putItem(put -> put.tableName(table).item(item));
        }
        assertThat(sdk.queryPaginator(query -> query.tableName(table)
                        .keyConditionExpression("id = :i")
                        .expressionAttributeValues(Map.of(":i", id))))
                .map(QueryResponse::count)
                .containsExactly(3, 1);
        eventually(() -> assertThat(sdk.scan(scan -> scan.tableName(table).indexName("turned"))
                        .count())
                .isEqualTo(4));

        Map<String, AttributeValue> escaped =
                Map.of("id", s("ann"), "nr", s("1"), "note", s("\1".repeat(isAlwaysWritable ? 170_000 : 400_000)));
        sdk.putItem(put -> put.tableName(table).item(escaped));
        assertThat(sdk.getItem(get -> get.tableName(table).key(Map.of("id", s("ann"), "nr", s("1"))))
                        .item())
                .isEqualTo(escaped);
        assertRefused(
                () -> sdk.putItem(put ->
                        put.tableName(table).item(Map.of("id", id, "nr", s("1"), "note", s("x".repeat(409_600))))),
                "ValidationException",
                "Item size has exceeded");
    }
}
