package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The parameters from before expressions: Expected, AttributeUpdates, AttributesToGet and the filters. */
class LegacyParametersTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer();

    private static final String ANN = "{id:{S:'ann'}}";

    @BeforeEach
    void fill() {
        dynamo.create(table("shop", "id:S"));
        dynamo.put(
                "shop",
                "{id:{S:'ann'}, age:{N:'7'}, city:{S:'Rome'}, tags:{SS:['a', 'b']}}",
                "{id:{S:'bob'}, age:{N:'30'}, city:{S:'Oslo'}}",
                "{id:{S:'eve'}}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            age  | EQ           | {N:'7'}                | ann
            age  | NE           | {N:'7'}                | bob eve
            age  | LT           | {N:'30'}               | ann
            age  | LE           | {N:'30'}               | ann bob
            age  | GT           | {N:'7'}                | bob
            age  | GE           | {N:'7'}                | ann bob
            age  | BETWEEN      | {N:'8'}, {N:'30'}      | bob
            city | IN           | {S:'Ulm'}, {S:'Oslo'}  | bob
            city | BEGINS_WITH  | {S:'Ro'}               | ann
            tags | CONTAINS     | {S:'b'}                | ann
            city | NOT_CONTAINS | {S:'om'}               | bob
            city | NULL         | ""                     | eve
            city | NOT_NULL     | ""                     | ann bob
            """)
    void each_comparison_filters(String attribute, String operator, String values, String ids) {
        Answer page = dynamo.send(
                "Scan",
                "{TableName:'shop', ScanFilter:{%s:{ComparisonOperator:'%s', AttributeValueList:[%s]}}}",
                attribute,
                operator,
                values);

        assertThat(page.has("/ScannedCount", "3").column("id")).containsExactlyInAnyOrder(ids.split(" "));
    }

    @Test
    void expectations_are_joined_by_and_unless_or_is_asked_for() {
        String oneHolds = "Expected:{age:{Value:{N:'7'}}, city:{Exists:false}}";

        update(oneHolds).isRefused("ConditionalCheckFailedException");
        update(oneHolds + ", ConditionalOperator:'OR'").is("{}");
    }

    @Test
    void attributes_are_put_added_to_and_deleted() {
        update(
                        "AttributeUpdates:{note:{Value:{S:'x'}}, age:{Action:'ADD', Value:{N:'-1'}}, city:{Action:'DELETE'}, tags:{Action:'DELETE', Value:{SS:['a']}}}")
                .is("{}");

        dynamo.get("shop", ANN).is("{Item:{id:{S:'ann'}, note:{S:'x'}, age:{N:'6'}, tags:{SS:['b']}}}");
    }

    @Test
    void a_put_of_an_attribute_creates_the_item_and_a_delete_does_not() {
        String update = "{TableName:'shop', Key:{id:{S:'new'}}, AttributeUpdates:{a:%s}, ReturnValues:'%s'}";

        dynamo.send("UpdateItem", update, "{Action:'DELETE'}", "ALL_NEW").is("{}");
        dynamo.send("UpdateItem", update, "{Value:{B:'AA=='}}", "ALL_OLD").is("{}");
        dynamo.get("shop", "{id:{S:'new'}}").is("{Item:{id:{S:'new'}, a:{B:'AA=='}}}");
    }

    @Test
    void a_query_takes_key_conditions_a_filter_and_attributes_to_get() {
        String query =
                "{TableName:'shop', KeyConditions:{id:{ComparisonOperator:'EQ', AttributeValueList:[{S:'ann'}]}}, QueryFilter:{tags:{ComparisonOperator:'%s'}}, AttributesToGet:['age']}";

        dynamo.send("Query", query, "NOT_NULL").has("/Items", "[{age:{N:'7'}}]");
        dynamo.send("Query", query, "NULL").has("/Items", "[]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Expected:{a:{Exists:true}} | Value must be provided when Exists is true
            Expected:{a:{Exists:false, Value:{N:'1'}}} | Value cannot be used when Exists is false
            Expected:{a:{ComparisonOperator:'EQ'}} | Invalid number of argument(s) for the EQ ComparisonOperator
            Expected:{a:{ComparisonOperator:'LT', Value:{SS:['a']}}} | ComparisonOperator LT is not valid for SS
            Expected:{a:{ComparisonOperator:'BETWEEN', AttributeValueList:[{N:'2'}, {N:'1'}]}} | the lower bound is greater
            ConditionalOperator:'OR' | ConditionalOperator can only be used when
            AttributeUpdates:{tags:{Action:'ADD', Value:{N:'1'}}} | Type mismatch for attribute to update
            AttributeUpdates:{age:{Action:'DELETE', Value:{NS:['7']}}} | Type mismatch for attribute to update
            AttributeUpdates:{'':{Value:{N:'1'}}} | Empty attribute name
            AttributeUpdates:{a:{Action:'PUT'}} | Only DELETE action is allowed when no attribute value is specified
            AttributeUpdates:{a:{Action:'ADD', Value:{S:'x'}}} | ADD action is not supported for the type S
            """)
    void wrong_parameters_are_refused(String parameters, String message) {
        update(parameters).isInvalid(message);
    }

    @Test
    void key_conditions_go_together_with_all_expressions_but_their_own() {
        String query =
                "{TableName:'shop', KeyConditions:{id:{ComparisonOperator:'EQ', AttributeValueList:[{S:'ann'}]}}, %s}";
        String seven = ", ExpressionAttributeValues:{':n':{N:'7'}}";

        dynamo.send("Query", query, "ProjectionExpression:'age', FilterExpression:'age = :n'" + seven)
                .has("/Items", "[{age:{N:'7'}}]");
        dynamo.send("Query", query, "KeyConditionExpression:'id = :n'" + seven)
                .isInvalid("Non-expression parameters: {KeyConditions}");
        dynamo.send("Query", query, "AttributesToGet:['age'], FilterExpression:'age = :n'" + seven)
                .isInvalid("Non-expression parameters: {AttributesToGet}");
    }

    @Test
    void a_key_condition_must_select_a_range() {
        dynamo.send("Query", "{TableName:'shop', KeyConditions:{id:{ComparisonOperator:'NOT_NULL'}}}")
                .isInvalid("Attempted conditional constraint is not an indexable operation");
    }

    private static Answer update(String parameters) {
        return dynamo.send("UpdateItem", "{TableName:'shop', Key:%s, %s}", ANN, parameters);
    }
}
