package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** PutItem, GetItem and DeleteItem: values, keys, conditions and return values. */
class ItemsTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer();

    private static final String ANN = "{id:{S:'ann'}}";

    @ParameterizedTest
    @EnumSource
    void extreme_values_are_read_back_in_their_normal_form(TableKind kind) {
        dynamo.create(table("shop", "id:B").kind(kind));
        dynamo.put(
                "shop",
                "{id:{B:'AP8='}, low:{N:'-1E-130'}, high:{N:'9.9E125'}, zero:{N:'-0.00'}, face:{S:'😀'}, empty:{B:''}}");

        dynamo.get("shop", "{id:{B:'AP8='}}")
                .is(
                        "{Item:{id:{B:'AP8='}, low:{N:'-0.%s1'}, high:{N:'99%s'}, zero:{N:'0'}, face:{S:'😀'}, empty:{B:''}}}"
                                .formatted("0".repeat(129), "0".repeat(124)));
    }

    @Test
    void an_escaped_surrogate_pair_is_one_character() {
        dynamo.create(table("shop", "id:S"));

        dynamo.client()
                .sendVerbatim("PutItem", "{\"TableName\":\"shop\",\"Item\":{\"id\":{\"S\":\"\\ud83d\\ude00\"}}}")
                .is("{}");
        dynamo.get("shop", "{id:{S:'😀'}}").is("{Item:{id:{S:'😀'}}}");
    }

    @ParameterizedTest
    @EnumSource
    void a_put_replaces_the_whole_item_and_a_delete_removes_it(TableKind kind) {
        dynamo.create(table("shop", "id:S").kind(kind));
        dynamo.put("shop", "{id:{S:'ann'}, a:{M:{x:{N:'1'}}}, b:{SS:['x']}}");

        dynamo.send("PutItem", "{TableName:'shop', Item:{id:{S:'ann'}, a:{M:{y:{N:'2'}}}}, ReturnValues:'ALL_OLD'}")
                .is("{Attributes:{id:{S:'ann'}, a:{M:{x:{N:'1'}}}, b:{SS:['x']}}}");
        delete("ReturnValues:'ALL_OLD'").is("{Attributes:{id:{S:'ann'}, a:{M:{y:{N:'2'}}}}}");
        delete("ReturnValues:'ALL_OLD'").is("{}");
        dynamo.get("shop", ANN).is("{}");
    }

    @Test
    void a_projection_picks_paths_and_may_leave_an_empty_item() {
        dynamo.create(table("shop", "id:S"));
        dynamo.put("shop", "{id:{S:'ann'}, m:{M:{x:{N:'1'}, y:{N:'2'}}}, l:{L:[{N:'1'}, {N:'2'}]}}");
        String get = "{TableName:'shop', Key:%s, ProjectionExpression:'%s'}";

        dynamo.send("GetItem", get, ANN, "m.y, l[1]").is("{Item:{m:{M:{y:{N:'2'}}}, l:{L:[{N:'2'}]}}}");
        dynamo.send("GetItem", get, ANN, "gone").is("{Item:{}}");
        dynamo.send("GetItem", get, ANN, "id.x")
                .isInvalid(
                        "Key attributes must be scalars; list random access '[]' and map lookup '.' are not allowed: Key: id");
    }

    @ParameterizedTest
    @EnumSource
    void a_failed_condition_changes_nothing_and_shows_the_item_on_request(TableKind kind) {
        String item = "{id:{S:'ann'}, nr:{N:'1.5'}, a:{N:'1'}}";
        dynamo.create(table("shop", "id:S", "nr:N").kind(kind));
        dynamo.put("shop", item.replace("1.5", "1.50"));

        dynamo.send(
                        "PutItem",
                        "{TableName:'shop', Item:{id:{S:'ann'}, nr:{N:'15e-1'}}, Expected:{a:{Exists:false}}, ReturnValuesOnConditionCheckFailure:'ALL_OLD'}")
                .isRefused("ConditionalCheckFailedException", "The conditional request failed")
                .has("/Item", item);
        dynamo.get("shop", "{id:{S:'ann'}, nr:{N:'1.5'}}").has("/Item", item);
    }

    @ParameterizedTest
    @EnumSource
    void a_delete_obeys_its_condition(TableKind kind) {
        dynamo.create(table("shop", "id:S").kind(kind));
        delete("ConditionExpression:'attribute_exists(id)'").isRefused("ConditionalCheckFailedException");
        dynamo.put("shop", ANN);

        delete("ConditionExpression:'attribute_exists(a)'").isRefused("ConditionalCheckFailedException");
        dynamo.get("shop", ANN).has("/Item", ANN);
        delete("ConditionExpression:'attribute_exists(id)'").is("{}");
        dynamo.get("shop", ANN).is("{}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {id:{S:'ann'}} | Missing the key nr in the item
            {id:{S:''}, nr:{N:'1'}} | cannot contain an empty string value. Key: id
            {id:{S:'ann'}, nr:{S:'1'}} | Type mismatch for key nr
            {id:{S:'ann'}, nr:{N:'1'}, city:{N:'1'}} | Type mismatch for Index Key city Expected: S Actual: N IndexName: byCity
            {id:{S:'ann'}, nr:{N:'123456789012345678901234567890123456789'}} | more than 38 significant digits
            {id:{S:'ann'}, nr:{N:'1E126'}} | Number overflow
            {id:{S:'ann'}, nr:{N:'NaN'}} | cannot be converted to a numeric value
            {id:{S:'ann'}, nr:{N:'1'}, a:{NS:['1', '1.0']}} | Input collection contains duplicates
            {id:{S:'ann'}, nr:{N:'1'}, a:{S:'x', N:'1'}} | more than one datatypes set
            """)
    void a_wrong_item_is_refused(String item, String message) {
        dynamo.create(table("shop", "id:S", "nr:N").global("byCity", TableSpec.ALL, "city:S"));

        dynamo.send("PutItem", "{TableName:'shop', Item:%s}", item).isInvalid(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{id:{N:'1'}}", "{id:{S:'ann'}, more:{S:'x'}}"})
    void a_key_must_match_the_schema(String key) {
        dynamo.create(table("shop", "id:S"));

        dynamo.get("shop", key).isInvalid("The provided key element does not match the schema");
    }

    @Test
    void bytes_must_be_padded_base64() {
        dynamo.create(table("shop", "id:B"));

        dynamo.send("PutItem", "{TableName:'shop', Item:{id:{B:'AA'}}}").isRefused("SerializationException");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Item:{a:{SS:[]}}, ConditionExpression:'(' | An string set  may not be empty
            Item:{}, ConditionExpression:'a =' | Invalid ConditionExpression: Syntax error; token: "<EOF>", near: "="
            Item:{}, ConditionExpression:'a = b', ExpressionAttributeValues:{':v':{N:'1'}} | Value provided in ExpressionAttributeValues unused in expressions: keys: {:v}
            Item:{}, ConditionExpression:'a = b', Expected:{} | Non-expression parameters: {Expected} Expression parameters: {ConditionExpression}
            Item:{}, ConditionExpression:'a = b', ExpressionAttributeNames:{} | ExpressionAttributeNames must not be empty
            Item:{}, ConditionExpression:'a = b', ExpressionAttributeNames:{a:'b'} | ExpressionAttributeNames contains invalid key
            Item:{}, ExpressionAttributeValues:{':v':{N:'1'}} | can only be specified when using expressions
            Item:{}, ConditionExpression:'attribute_type(a, b)' | Incorrect operand type for operator or function
            Item:{}, Expected:{'':{Exists:false}} | Empty attribute name
            Item:{}, ReturnValues:'ALL_NEW' | ReturnValues can only be ALL_OLD or NONE
            """)
    void values_are_checked_before_expressions_and_both_before_the_table_is_looked_up(
            String parameters, String message) {
        dynamo.send("PutItem", "{TableName:'gone', %s}", parameters).isInvalid(message);
    }

    @Test
    void an_item_needs_a_table() {
        dynamo.send("PutItem", "{TableName:'gone', Item:{}}").isRefused("ResourceNotFoundException");
    }

    @Test
    void the_size_of_an_item_is_checked_before_the_table_is_looked_up() {
        dynamo.send("PutItem", "{TableName:'gone', Item:{a:{S:'%s'}}}", "x".repeat(410_000))
                .isInvalid("Item size has exceeded the maximum allowed size");
    }

    @Test
    void a_name_has_up_to_65535_bytes() {
        dynamo.create(table("shop", "id:S").global("byCity", TableSpec.ALL, "city:S"));
        String longest = "n".repeat(65_535);
        String item = "{id:{S:'ann'}, '%s':{M:{'%1$s':{N:'1'}}}, city:{S:'Ulm'}}".formatted(longest);
        String tooLong = "é".repeat(32_768);

        dynamo.put("shop", item);

        dynamo.get("shop", ANN).has("/Item", item);
        dynamo.send("Scan", "{TableName:'shop', IndexName:'byCity'}").has("/Items/0", item);
        dynamo.send("PutItem", "{TableName:'shop', Item:{id:{S:'ann'}, '%s':{N:'1'}}}", tooLong)
                .isInvalid("Attribute name is too large");
        dynamo.send("GetItem", "{TableName:'shop', Key:%s, AttributesToGet:['%s']}", ANN, tooLong)
                .isInvalid("Attribute name is too large");
        delete("ConditionExpression:'#n = a', ExpressionAttributeNames:{'#n':'" + tooLong + "'}")
                .isInvalid("Attribute name is too large");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Item':{'id':{'S':'a\\ud800'}}",
                "'Item':{'id':{'S':'a'},'s':{'SS':['\\ude00\\ud83d']}}",
                "'Item':{'id':{'S':'a'}},'ConditionExpression':'#n = a','ExpressionAttributeNames':{'#n':'\\udc00'}"
            })
    void a_lone_surrogate_is_refused(String parameters) {
        dynamo.create(table("shop", "id:S"));

        dynamo.client()
                .sendVerbatim("PutItem", ("{'TableName':'shop'," + parameters + "}").replace('\'', '"'))
                .isInvalid("lone surrogate");
    }

    @Test
    void some_texts_are_taken_for_booleans() {
        dynamo.create(table("shop", "id:S"));
        dynamo.put("shop", "{id:{S:'ann'}, a:{BOOL:'true'}, b:{BOOL:'no'}, c:{NULL:'YES'}}");

        dynamo.send("GetItem", "{TableName:'shop', Key:%s, ConsistentRead:'1'}", ANN)
                .is("{Item:{id:{S:'ann'}, a:{BOOL:true}, b:{BOOL:false}, c:{NULL:true}}}");
        dynamo.send("PutItem", "{TableName:'shop', Item:{id:{S:'ann'}, a:{BOOL:'maybe'}}}")
                .isRefused("SerializationException");
    }

    @Test
    void an_empty_number_is_refused_without_being_quoted() {
        dynamo.send("PutItem", "{TableName:'shop', Item:{a:{N:''}}}")
                .has("/message", "'The parameter cannot be converted to a numeric value'");
    }

    private static Answer delete(String parameters) {
        return dynamo.send("DeleteItem", "{TableName:'shop', Key:%s, %s}", ANN, parameters);
    }
}
