package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** UpdateItem with expressions, also when it is retried or has rivals. */
class UpdatesTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer();

    private static final String ANN = "{id:{S:'ann'}}";
    private static final String ADD_ONE = "UpdateExpression:'ADD hits :n', ExpressionAttributeValues:{':n':{N:'1'}}";
    private static final String REQUEST = "{TableName:'shop', Key:{id:{S:'ann'}}, %s}";

    @ParameterizedTest
    @EnumSource
    void an_update_reads_the_old_item_and_returns_what_is_asked_for(TableKind kind) {
        dynamo.create(table("shop", "id:S").kind(kind));
        dynamo.put("shop", "{id:{S:'ann'}, a:{N:'1'}, b:{N:'2'}}");
        String swap = "UpdateExpression:'SET a = b, b = a', ReturnValues:";

        update(swap + "'UPDATED_OLD'").is("{Attributes:{a:{N:'1'}, b:{N:'2'}}}");
        update(swap + "'UPDATED_NEW'").is("{Attributes:{a:{N:'1'}, b:{N:'2'}}}");
        update(swap + "'ALL_OLD'").is("{Attributes:{id:{S:'ann'}, a:{N:'1'}, b:{N:'2'}}}");
        update(swap + "'ALL_NEW'").is("{Attributes:{id:{S:'ann'}, a:{N:'1'}, b:{N:'2'}}}");
        update(swap + "'NONE'").is("{}");
    }

    @ParameterizedTest
    @EnumSource
    void an_update_without_actions_creates_the_item(TableKind kind) {
        dynamo.create(table("shop", "id:S").kind(kind));

        update("ReturnValues:'ALL_NEW'").has("/Attributes", ANN);
        dynamo.get("shop", ANN).has("/Item", ANN);
    }

    @ParameterizedTest
    @EnumSource
    void nested_paths_are_removed_and_an_emptied_set_disappears(TableKind kind) {
        dynamo.create(table("shop", "id:S").kind(kind));
        dynamo.put("shop", "{id:{S:'ann'}, m:{M:{x:{N:'1'}}}, l:{L:[{N:'1'}, {N:'2'}]}, tags:{SS:['a']}}");

        update("UpdateExpression:'REMOVE m.x, l[0] DELETE tags :a', ExpressionAttributeValues:{':a':{SS:['a']}}")
                .is("{}");
        dynamo.get("shop", ANN).is("{Item:{id:{S:'ann'}, m:{M:{}}, l:{L:[{N:'2'}]}}}");
    }

    @ParameterizedTest
    @EnumSource
    void an_update_that_does_not_fit_the_item_changes_nothing(TableKind kind) {
        String item = "{id:{S:'ann'}, hits:{S:'many'}, nr:{N:'1'}}";
        dynamo.create(table("shop", "id:S").kind(kind).global("byCity", TableSpec.ALL, "city:S"));
        dynamo.put("shop", item);

        update("UpdateExpression:'SET id = hits'")
                .isInvalid("Cannot update attribute id. This attribute is part of the key");
        update("UpdateExpression:'SET a = gone'").isInvalid("refers to an attribute that does not exist");
        update("UpdateExpression:'SET gone.a = hits'")
                .isInvalid("document path provided in the update expression is invalid");
        update("UpdateExpression:'SET city = nr'").isInvalid();
        update(ADD_ONE).isInvalid("incorrect data type");
        update("UpdateExpression:'REMOVE nr', ConditionExpression:'nr = hits'")
                .isRefused("ConditionalCheckFailedException");
        dynamo.get("shop", ANN).has("/Item", item);
    }

    @ParameterizedTest
    @EnumSource
    void attempts_at_one_call_count_once_also_after_other_writes(TableKind kind) {
        dynamo.create(table("shop", "id:S").kind(kind));
        List<UUID> calls = List.of(UUID.randomUUID(), UUID.randomUUID());

        for (int attempt = 1; attempt <= 3; attempt++) {
            for (UUID call : calls) {
                dynamo.client()
                        .attempt(call, attempt, "UpdateItem", REQUEST, ADD_ONE)
                        .is("{}");
            }
        }

        dynamo.get("shop", ANN).has("/Item/hits", "{N:'2'}");
    }

    @ParameterizedTest
    @EnumSource
    void a_reused_invocation_id_loses_no_other_write(TableKind kind) {
        dynamo.create(table("shop", "id:S").kind(kind));
        UUID call = UUID.randomUUID();

        dynamo.client().attempt(call, 1, "UpdateItem", REQUEST, ADD_ONE).isOk();
        dynamo.client()
                .attempt(call, 1, "UpdateItem", REQUEST, ADD_ONE.replace("'1'", "'5'"))
                .isOk();

        dynamo.get("shop", ANN).has("/Item/hits", "{N:'6'}");
    }

    @ParameterizedTest
    @EnumSource
    void a_retry_does_not_fail_on_the_condition_that_its_first_attempt_has_made_false(TableKind kind) {
        dynamo.create(table("shop", "id:S").kind(kind));
        UUID call = UUID.randomUUID();
        String create = ADD_ONE + ", ConditionExpression:'attribute_not_exists(id)'";

        dynamo.client().attempt(call, 1, "UpdateItem", REQUEST, create).is("{}");
        dynamo.client().attempt(call, 2, "UpdateItem", REQUEST, create).is("{}");
        dynamo.get("shop", ANN).has("/Item/hits", "{N:'1'}");
    }

    @ParameterizedTest
    @EnumSource
    void concurrent_adds_all_count(TableKind kind) throws Exception {
        dynamo.create(table("shop", "id:S").kind(kind));

        assertThat(concurrently(ADD_ONE)).containsOnly(200);
        dynamo.get("shop", ANN).has("/Item/hits", "{N:'8'}");
    }

    @Test
    void one_of_several_concurrent_conditional_writes_wins_in_a_strong_table() throws Exception {
        dynamo.create(table("shop", "id:S"));

        assertThat(concurrently(ADD_ONE + ", ConditionExpression:'attribute_not_exists(id)'"))
                .containsOnly(200, 400)
                .containsOnlyOnce(200);
    }

    @Test
    void an_always_writable_table_names_its_limit_for_counters() {
        dynamo.create(table("shop", "id:S").kind(TableKind.ALWAYS_WRITABLE));

        update(ADD_ONE.replace("'1'", "'1E30'")).isInvalid("ADD needs numbers with up to 20 digits");
    }

    @ParameterizedTest
    @EnumSource
    void an_update_that_only_removes_creates_no_item(TableKind kind) {
        dynamo.create(table("shop", "id:S").kind(kind));
        String tags = "ExpressionAttributeValues:{':a':{SS:['a']}}, UpdateExpression:";

        update("UpdateExpression:'REMOVE note', ReturnValues:'ALL_NEW'").is("{}");
        update("UpdateExpression:'REMOVE address.zip, l[3]'").is("{}");
        update(tags + "'DELETE tags :a REMOVE note'").is("{}");
        update("UpdateExpression:'REMOVE note', ConditionExpression:'attribute_exists(id)'")
                .isRefused("ConditionalCheckFailedException");
        dynamo.get("shop", ANN).is("{}");

        update(tags + "'ADD tags :a REMOVE note'").is("{}");
        dynamo.get("shop", ANN).is("{Item:{id:{S:'ann'}, tags:{SS:['a']}}}");
        update("UpdateExpression:'REMOVE address.zip'").isInvalid("invalid for update");
    }

    @ParameterizedTest
    @EnumSource
    void the_new_values_include_an_element_that_has_moved_up(TableKind kind) {
        dynamo.create(table("shop", "id:S").kind(kind));
        dynamo.put("shop", "{id:{S:'ann'}, a:{N:'1'}, l:{L:[{N:'1'}, {N:'2'}, {N:'3'}]}}");

        update("UpdateExpression:'REMOVE l[0], a', ReturnValues:'UPDATED_NEW'").is("{Attributes:{l:{L:[{N:'2'}]}}}");
        update("UpdateExpression:'REMOVE l[1]', ReturnValues:'UPDATED_NEW'").is("{}");
    }

    @Test
    void a_sum_with_too_many_digits_is_an_overflow() {
        dynamo.create(table("shop", "id:S"));

        update("UpdateExpression:'SET z = :a + :b', ExpressionAttributeValues:{':a':{N:'1e60'}, ':b':{N:'1'}}")
                .isInvalid("Number overflow");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            UpdateExpression:'SET a = id.x' | Key: id
            UpdateExpression:'SET a = if_not_exists(b, city[0])' | IndexKey: city
            UpdateExpression:'REMOVE city.x' | IndexKey: city
            ConditionExpression:'size(id[0]) = a' | Key: id
            """)
    void no_path_leads_into_a_key(String parameters, String key) {
        dynamo.create(table("shop", "id:S").global("byCity", TableSpec.ALL, "city:S"));

        update(parameters).isInvalid("Key attributes must be scalars", "are not allowed: " + key);
    }

    @ParameterizedTest
    @CsvSource({"aws-sdk-invocation-id, 7c1f, 1", "amz-sdk-invocation-id, '', 2", "aws-sdk-invocation-id, '', 2"})
    void the_invocation_id_of_php_counts_and_an_empty_one_does_not(String header, String id, int hits) {
        dynamo.create(table("shop", "id:S"));
        String body = Answer.parse(REQUEST.formatted(ADD_ONE)).toString();
        Map<String, String> headers = dynamo.client().sign("UpdateItem", body);
        headers.put(header, id);

        dynamo.client().post(headers, body).isOk();
        dynamo.client().post(headers, body).isOk();

        dynamo.get("shop", ANN).has("/Item/hits", "{N:'" + hits + "'}");
    }

    private static Answer update(String parameters) {
        return dynamo.send("UpdateItem", REQUEST, parameters);
    }

    /** Sends an update eight times at once, and returns the statuses. */
    private static List<Integer> concurrently(String parameters) throws InterruptedException {
        Callable<Integer> client = () -> update(parameters).status();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            return threads.invokeAll(Collections.nCopies(8, client)).stream()
                    .map(Future::resultNow)
                    .toList();
        }
    }
}
