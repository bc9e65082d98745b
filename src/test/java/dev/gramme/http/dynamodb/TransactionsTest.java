package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.CancellationReason;
import software.amazon.awssdk.services.dynamodb.model.ItemResponse;
import software.amazon.awssdk.services.dynamodb.model.TransactGetItem;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;

class TransactionsTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer().withAccessKeys();

    private static final String PUT = "{Put:{TableName:'users', Item:{id:{S:'ann'}, city:{S:'Rome'}}}}";
    private static final String ADD =
            "{Update:{TableName:'totals', Key:{id:{S:'all'}}, UpdateExpression:'ADD n :one', ExpressionAttributeValues:{':one':{N:'1'}}}}";
    private static final String CHECK =
            "{ConditionCheck:{TableName:'users', Key:{id:{S:'ann'}}, ConditionExpression:'attribute_exists(id)'}}";

    @BeforeEach
    void createTables() {
        dynamo.create(table("users", "id:S").global("byCity", TableSpec.KEYS_ONLY, "city:S"));
        dynamo.create(table("totals", "id:S"));
    }

    private static Answer write(String... items) {
        return dynamo.send("TransactWriteItems", "{TransactItems:%s}", Arrays.toString(items));
    }

    private static Map<String, AttributeValue> key(String id) {
        return Map.of("id", AttributeValue.fromS(id));
    }

    @Test
    void the_sdk_writes_several_tables_and_reads_the_reasons_of_a_refusal() {
        List<TransactWriteItem> signUp = List.of(
                TransactWriteItem.builder()
                        .update(u -> u.tableName("totals")
                                .key(key("all"))
                                .updateExpression("ADD n :one")
                                .expressionAttributeValues(Map.of(":one", AttributeValue.fromN("1"))))
                        .build(),
                TransactWriteItem.builder()
                        .put(p -> p.tableName("users")
                                .item(key("ann"))
                                .conditionExpression("attribute_not_exists(id)")
                                .returnValuesOnConditionCheckFailure("ALL_OLD"))
                        .build());

        dynamo.sdk().transactWriteItems(request -> request.transactItems(signUp));
        assertThatThrownBy(() -> dynamo.sdk().transactWriteItems(request -> request.transactItems(signUp)))
                .hasMessageContaining("[None, ConditionalCheckFailed]")
                .isInstanceOfSatisfying(TransactionCanceledException.class, refused -> {
                    assertThat(refused.cancellationReasons())
                            .extracting(CancellationReason::code)
                            .containsExactly("None", "ConditionalCheckFailed");
                    assertThat(refused.cancellationReasons().getLast().item()).isEqualTo(key("ann"));
                });

        assertThat(dynamo.sdk()
                        .transactGetItems(request -> request.transactItems(
                                TransactGetItem.builder()
                                        .get(g -> g.tableName("totals")
                                                .key(key("all"))
                                                .projectionExpression("n"))
                                        .build(),
                                TransactGetItem.builder()
                                        .get(g -> g.tableName("users").key(key("bob")))
                                        .build()))
                        .responses())
                .extracting(ItemResponse::item)
                .containsExactly(Map.of("n", AttributeValue.fromN("1")), Map.of());
    }

    @Test
    void a_check_writes_nothing_and_indexes_follow() {
        write(CHECK, ADD).isRefused("TransactionCanceledException");
        write(PUT).is("{}");
        write(CHECK, ADD).is("{}");

        dynamo.get("totals", "{id:{S:'all'}}").has("/Item/n", "{N:'1'}");
        DynamoDbServer.eventually(() ->
                dynamo.send("Scan", "{TableName:'users', IndexName:'byCity'}").has("/Count", "1"));
        write("{Delete:{TableName:'users', Key:{id:{S:'ann'}}}}").is("{}");
        dynamo.get("users", "{id:{S:'ann'}}").is("{}");
    }

    @Test
    void a_token_acts_once_in_whatever_order_the_maps_come() {
        String request = "{ClientRequestToken:'t', TransactItems:[%s, %s]}";

        dynamo.send("TransactWriteItems", request, ADD, PUT).is("{}");
        dynamo.send(
                        "TransactWriteItems",
                        request,
                        ADD,
                        "{Put:{Item:{city:{S:'Rome'}, id:{S:'ann'}}, TableName:'users'}}")
                .is("{}");
        dynamo.send("TransactWriteItems", request, ADD, CHECK).isRefused("IdempotentParameterMismatchException");

        dynamo.get("totals", "{id:{S:'all'}}").has("/Item/n", "{N:'1'}");
    }

    @Test
    void a_transaction_costs_twice_the_capacity_in_its_tables() {
        dynamo.send("TransactWriteItems", "{ReturnConsumedCapacity:'TOTAL', TransactItems:[%s, %s]}", PUT, ADD)
                .has("/ConsumedCapacity/0", "{TableName:'users', CapacityUnits:3.0, WriteCapacityUnits:3.0}")
                .has("/ConsumedCapacity/1/CapacityUnits", "2.0");
        dynamo.send(
                        "TransactGetItems",
                        "{ReturnConsumedCapacity:'TOTAL', TransactItems:[{Get:{TableName:'users', Key:{id:{S:'ann'}}}}]}")
                .has("/ConsumedCapacity", "[{TableName:'users', CapacityUnits:2.0, ReadCapacityUnits:2.0}]");
    }

    @Test
    void requests_beyond_the_rules_are_refused() {
        dynamo.create(table("carts", "id:S").kind(TableKind.ALWAYS_WRITABLE));
        dynamo.put("totals", "{id:{S:'all'}, n:{S:'text'}}");
        String large = "{Put:{TableName:'totals', Item:{id:{S:'%d'}, v:{S:'" + "x".repeat(400_000) + "'}}}}";

        write().isInvalid("greater than or equal to 1");
        write(Collections.nCopies(101, PUT).toArray(String[]::new)).isInvalid("less than or equal to 100");
        write(IntStream.range(0, 11).mapToObj(large::formatted).toArray(String[]::new))
                .isInvalid("4 MB");
        write(PUT, CHECK).isInvalid("multiple operations on one item");
        write("{}").isInvalid("only contain one of");
        write("{ConditionCheck:{TableName:'users', Key:{id:{S:'ann'}}}}").isInvalid("conditionExpression");
        write(PUT.replace("users", "carts")).isInvalid("always writable");
        write(PUT.replace("users", "nothing")).isRefused("ResourceNotFoundException");
        write(PUT, ADD)
                .isRefused("TransactionCanceledException")
                .has("/CancellationReasons/1/Code", "'ValidationError'");
        dynamo.get("users", "{id:{S:'ann'}}").is("{}");
    }

    @Test
    void each_operation_needs_its_permission() {
        RawClient writer = dynamo.addKey("writer", "users", Permission.WRITE);

        writer.send("TransactWriteItems", "{TransactItems:[%s]}", PUT).is("{}");
        writer.send("TransactWriteItems", "{TransactItems:[%s, %s]}", PUT, ADD).isRefused("AccessDeniedException");
        writer.send("TransactWriteItems", "{TransactItems:[%s]}", CHECK).isRefused("AccessDeniedException");
        writer.send("TransactGetItems", "{TransactItems:[{Get:{TableName:'users', Key:{id:{S:'ann'}}}}]}")
                .isRefused("AccessDeniedException");
    }

    @Test
    void each_operation_counts_towards_the_rate_limit() {
        RawClient limited = dynamo.addKey(new Grant(
                "limited", new TreeSet<>(List.of(Permission.READ)), List.of("users"), Grant.NEVER, 2, 0, "", true));
        List<String> gets = IntStream.range(0, 60)
                .mapToObj(i -> "{Get:{TableName:'users', Key:{id:{S:'" + i + "'}}}}")
                .toList();

        limited.send("TransactGetItems", "{TransactItems:%s}", gets);

        limited.send("TransactGetItems", "{TransactItems:%s}", gets).isRefused("ThrottlingException");
    }
}
