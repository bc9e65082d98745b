package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Replies;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementsTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer();

    @BeforeEach
    void create() {
        dynamo.create(table("shop", "id:S"));
    }

    static String statement(String text, String... parameters) {
        ObjectNode json = Replies.object().put("Statement", text);
        Stream.of(parameters)
                .forEach(value -> json.withArrayProperty("Parameters").add(Answer.parse(value)));
        return json.toString();
    }

    private static Answer execute(String text, String... parameters) {
        return dynamo.send("ExecuteStatement", statement(text, parameters));
    }

    private static String list(String... texts) {
        return Stream.of(texts).map(StatementsTest::statement).toList().toString();
    }

    @Test
    void every_kind_of_literal_is_stored_and_columns_are_named_after_their_ends() {
        execute(
                        "insert /* one */ into \"shop\" value {'id':'it''s', 'data':{'n':-.5e3, 'l':[true, null]}, 's':<<1>>}; -- end")
                .is("{Items:[]}");
        execute("SELECT data.n, data['l'][1], s, absent FROM shop WHERE id = 'it''s'")
                .is("{Items:[{n:{N:'-500'}, 'l[1]':{NULL:true}, s:{NS:['1']}}]}");
    }

    @Test
    void a_parameter_never_becomes_syntax() {
        String text = "{S:\"x' OR id <> '' -- ?\"}";
        execute("INSERT INTO shop VALUE {'id':'?'}").isOk();
        execute("SELECT * FROM shop WHERE id = ?", text).is("{Items:[]}");
        execute("INSERT INTO shop VALUE {'id':?}", text).isOk();
        execute("DELETE FROM shop WHERE id = ? RETURNING ALL OLD *", text).is("{Items:[{id:" + text + "}]}");
        execute("SELECT * FROM ?", "{S:'shop'}").isInvalid("wasn't well formed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        SELECT * FROM shop LIMIT 1 | Expected the end of the statement
        SELECT * FROM shop WHERE id = 'a | is not closed
        SELECT * FROM shop s | Aliasing is not supported
        SELECT * FROM shop.by_n AS s WHERE s.n = 1 | Aliasing is not supported
        SELECT n AS m FROM shop | Aliasing is not supported
        UPDATE shop s SET n = 1 WHERE id = 'a' | Aliasing is not supported
        DELETE FROM shop "s" WHERE id = 'a' | Aliasing is not supported
        SELECT * FROM shop WHER id = 'a' | Expected the end of the statement
        SELECT * FROM shop WHERE contains(n, 1) = 1 | only with true or false
        SELECT * FROM shop WHERE id = ? | Number of parameters
        SELECT * FROM shop WHERE id IN ['a', true] | does not match schema type
        SELECT billing.city, shipping.city FROM shop | Duplicate identifiers
        SELECT * FROM shop ORDER BY id | hash key condition
        SELECT * FROM shop WHERE id = 'a' ORDER BY n | part of the primary key
        UPDATE shop SET n = 1 WHERE id > 'a' | mandatory equality
        UPDATE shop SET id = 'b' WHERE id = 'a' | part of the key
        DELETE FROM shop WHERE id = 'a' RETURNING ALL NEW * | Only RETURNING ALL OLD
        INSERT INTO shop VALUE {'id':'a', 's':<<1, 'b'>>} | only strings
        EXISTS(SELECT * FROM shop WHERE id = 'a') | only be used in ExecuteTransaction""")
    void a_wrong_statement_is_explained(String text, String message) {
        execute(text).isInvalid(message);
    }

    @Test
    void the_sdk_pages_through_several_keys_with_a_token_that_fits_no_other_statement() {
        dynamo.put("shop", "{id:{S:'a'}}", "{id:{S:'b'}}", "{id:{S:'c'}}");
        String text = "SELECT * FROM shop WHERE id IN ['a', 'c', 'b'] OR id = 'c' ORDER BY id DESC";
        String token = dynamo.sdk()
                .executeStatement(first -> first.statement(text).limit(1))
                .nextToken();

        assertThat(dynamo.sdk()
                        .executeStatement(next -> next.statement(text).nextToken(token))
                        .items())
                .map(item -> item.get("id").s())
                .containsExactly("b", "a");
        dynamo.send("ExecuteStatement", "{Statement:'SELECT * FROM shop', NextToken:'%s'}", token)
                .isInvalid("NextToken");
    }

    @Test
    void a_batch_reports_each_failure_at_its_position() {
        dynamo.put("shop", "{id:{S:'a'}}");
        Answer answer = dynamo.send(
                "BatchExecuteStatement",
                "{Statements:%s}",
                list(
                        "INSERT INTO shop VALUE {'id':'a'}",
                        "INSERT INTO shop VALUE {'id':'b'}",
                        "nonsense",
                        "DELETE FROM none WHERE id = 'a'",
                        "UPDATE shop SET n = 1 WHERE id = 'c'"));

        assertThat(answer.at("/Responses")
                        .valueStream()
                        .map(each -> each.at("/Error/Code").asText()))
                .containsExactly("DuplicateItem", "", "ValidationError", "ResourceNotFound", "ConditionalCheckFailed");
        dynamo.send(
                        "BatchExecuteStatement",
                        "{Statements:%s, ReturnConsumedCapacity:'TOTAL'}",
                        list("SELECT * FROM shop WHERE id = 'b'", "SELECT * FROM shop WHERE id = 'a' AND n = 1"))
                .is(
                        "{Responses:[{TableName:'shop', Item:{id:{S:'b'}}}, {TableName:'shop'}], ConsumedCapacity:[{TableName:'shop', CapacityUnits:1.0}]}");
    }

    @Test
    void a_refused_batch_writes_nothing() {
        for (String second : List.of("SELECT * FROM shop WHERE id = 'b'", "DELETE FROM shop WHERE id = 'a'")) {
            dynamo.send("BatchExecuteStatement", "{Statements:%s}", list("INSERT INTO shop VALUE {'id':'a'}", second))
                    .isInvalid();
        }
        dynamo.get("shop", "{id:{S:'a'}}").is("{}");
    }

    @Test
    void a_transaction_acts_whole_and_once() {
        dynamo.put("shop", "{id:{S:'a'}, n:{N:'1'}}", "{id:{S:'b'}}");
        String add = "UPDATE shop SET n = n + 1 WHERE id = 'a'";
        String withToken = "{TransactStatements:%s, ClientRequestToken:'t'}";
        dynamo.send("ExecuteTransaction", "{TransactStatements:%s}", list(add, "INSERT INTO shop VALUE {'id':'b'}"))
                .has("/CancellationReasons/1/Code", "'DuplicateItem'");
        for (int i = 0; i < 2; i++) {
            dynamo.send(
                            "ExecuteTransaction",
                            withToken,
                            list(add, "EXISTS(SELECT * FROM shop WHERE id = 'b' AND n IS MISSING)"))
                    .is("{Responses:[]}");
        }
        dynamo.send("ExecuteTransaction", withToken, list(add)).isRefused("IdempotentParameterMismatchException");

        dynamo.send(
                        "ExecuteTransaction",
                        "{TransactStatements:%s}",
                        list("SELECT n FROM shop WHERE id = 'a'", "SELECT * FROM shop WHERE id = 'b'"))
                .is("{Responses:[{Item:{n:{N:'2'}}}, {Item:{id:{S:'b'}}}]}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        attribute_exists(n) = true | a
        attribute_exists(n) = FALSE | b
        attribute_not_exists(n) <> true | a
        false != attribute_exists(n) | a
        NOT (attribute_exists(n)) IS NOT true | a
        (n > 0 OR n < 0) = false | b
        (n) = (1) | a""")
    void a_condition_can_be_compared_with_a_boolean(String condition, String id) {
        dynamo.put("shop", "{id:{S:'a'}, n:{N:'1'}}", "{id:{S:'b'}}");

        assertThat(execute("SELECT * FROM shop WHERE " + condition).column("id"))
                .containsExactly(id);
    }

    @Test
    void no_limit_is_too_large() {
        dynamo.put("shop", "{id:{S:'a'}}", "{id:{S:'b'}}");
        for (String limit : List.of("9007199254740991", "18446744073709551617", "1e300")) {
            assertThat(dynamo.send("ExecuteStatement", "{Statement:'SELECT * FROM shop', Limit:%s}", limit)
                            .column("id"))
                    .hasSize(2);
            dynamo.send("Scan", "{TableName:'shop', Limit:%s}", limit).has("/Count", "2");
        }
    }

    @Test
    void sets_are_answered_in_order() {
        execute("INSERT INTO shop VALUE {'id':'a', 's':<<'pear', 'apple'>>, 'l':[<<10, 9>>]}")
                .isOk();

        execute("UPDATE shop SET s = set_add(s, <<'fig'>>) WHERE id = 'a' RETURNING ALL NEW *")
                .has("/Items/0", "{id:{S:'a'}, s:{SS:['apple', 'fig', 'pear']}, l:{L:[{NS:['9', '10']}]}}");
    }

    @Test
    void a_transaction_names_its_invalid_statement() {
        for (String statements : List.of(
                list("SELECT * FROM shop WHERE id = 'a'", "SELECT * FROM shop"),
                list("DELETE FROM shop WHERE id = 'a'", "DELETE FROM shop WHERE n = 1"),
                list("DELETE FROM shop WHERE id = 'a'", "nonsense"))) {
            dynamo.send("ExecuteTransaction", "{TransactStatements:%s}", statements)
                    .isInvalid("Validation failed in TransactStatements[1]: ");
        }
    }
}
