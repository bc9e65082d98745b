package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.model.expression.Condition;
import dev.gramme.model.statement.Statement;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.WireItems;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A SELECT reads exactly the keys that its WHERE clause allows. */
class SelectRangesTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer();

    private final Random random = new Random(1);
    private final List<Item> items = new ArrayList<>();

    /** The attributes nr and word have the same order, and so has tens followed by ones. */
    @BeforeEach
    void fill() {
        dynamo.create(table("shop", "id:S", "nr:N")
                .local("byWord", TableSpec.ALL, "id:S", "word:S")
                .global("byDigits", TableSpec.ALL, "id:S", "tens:N", "ones:N"));
        for (String id : List.of("a", "b")) {
            for (int nr : List.of(11, 12, 21, 22)) {
                String item = "{id:{S:'%s'}, nr:{N:'%d'}, word:{S:'%d'}, tens:{N:'%d'}, ones:{N:'%d'}}"
                        .formatted(id, nr, nr, nr / 10, nr % 10);
                dynamo.put("shop", item);
                items.add(WireItems.item(Answer.parse(item)));
            }
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"shop, nr, false", "shop.byWord, word, false", "shop.byWord, word, true"})
    void all_pages_but_the_last_are_full(String source, String sortKey, boolean isConsistent) {
        for (int i = 0; i < 60; i++) {
            String order = i % 2 == 0 ? "ASC" : "DESC";
            String text = "SELECT * FROM %s WHERE id IN ['b', 'a', 'c'] AND %s ORDER BY id %s, %s %s"
                    .formatted(source, condition(sortKey, 3), order, sortKey, order);
            Condition where = ((Statement.Select) Statement.parse(text, List.of()))
                    .where()
                    .condition();
            List<Item> expected = items.stream().filter(where::holdsFor).toList();
            int limit = 1 + random.nextInt(6);

            List<List<Item>> pages = pages(text, limit, isConsistent);

            assertThat(pages.stream().flatMap(List::stream).toList())
                    .as(text)
                    .isEqualTo(i % 2 == 0 ? expected : expected.reversed());
            assertThat(pages.subList(0, pages.size() - 1)).as(text).allMatch(page -> page.size() == limit);
        }
    }

    private String condition(String key, int depth) {
        return switch (random.nextInt(depth == 0 ? 5 : 12)) {
            case 0, 1 -> key + List.of("<", "<=", "=", "<>", ">", ">=").get(random.nextInt(6)) + value(key);
            case 2 -> key + " IN [" + value(key) + ", " + value(key) + "]";
            case 3 -> key.equals("nr") ? "nr BETWEEN 12 AND 21" : "begins_with(word, '1')";
            case 4 -> random.nextBoolean() ? "id = 'a'" : value(key) + " < " + key;
            case 5, 6 -> "NOT " + condition(key, depth - 1);
            default ->
                "(" + condition(key, depth - 1) + (random.nextBoolean() ? " AND " : " OR ") + condition(key, depth - 1)
                        + ")";
        };
    }

    private String value(String key) {
        return (key.equals("nr") ? "%d%d" : "'%d%d'").formatted(1 + random.nextInt(2), random.nextInt(3));
    }

    @Test
    void a_page_that_ends_on_the_last_allowed_key_has_no_token() {
        Map.of("nr = 11", 1, "nr <= 12", 2, "nr >= 21 ORDER BY nr DESC", 2, "nr IN [11, 22]", 2, "nr < 21", 3)
                .forEach((range, count) -> assertThat(pages("SELECT * FROM shop WHERE id = 'a' AND " + range, 1, false))
                        .as(range)
                        .hasSize(count));
    }

    @Test
    void a_cursor_over_two_attributes_begins_at_its_item() {
        String text = "SELECT * FROM shop.byDigits WHERE id = 'a' AND (tens > 1 OR (tens = 1 AND ones > 1))";

        assertThat(pages(text, 2, false)).containsExactly(items.subList(1, 3), items.subList(3, 4));
    }

    /** Version 0.5 reads wider ranges and filters them, so its pages can end on any item of a partition key. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            shop; nr > 11 AND nr < 22; id, nr; id nr
            shop; nr <> 12; id DESC, nr DESC; id nr
            shop.byDigits; (tens = 1 AND ones > 1) OR (tens = 2 AND ones < 2); id, tens; id nr tens ones
            shop.byDigits; tens IN [1, 2] AND ones <> 1; id DESC, tens DESC; id nr tens ones
            """)
    void a_token_may_name_a_key_between_the_ranges(String source, String range, String order, String keyNames) {
        String text = "SELECT * FROM %s WHERE id IN ['a', 'b'] AND (%s) ORDER BY %s".formatted(source, range, order);
        List<Item> matching = pages(text, 9, false).getFirst();
        List<Item> ordered = order.contains("DESC") ? items.reversed() : items;
        ObjectNode request = Replies.object().put("Statement", text).put("Limit", 1);
        String hashOfStatement = dynamo.send("ExecuteStatement", request.toString())
                .at("/NextToken")
                .asText()
                .substring(0, 16);

        for (int i = 0; i < ordered.size(); i++) {
            Item lastKey = ordered.get(i).only(List.of(keyNames.split(" ")));
            byte[] json = WireItems.json(lastKey).toString().getBytes(UTF_8);
            request.put("Limit", 9)
                    .put("NextToken", hashOfStatement + Base64.getEncoder().encodeToString(json));
            Answer answer = dynamo.send("ExecuteStatement", request.toString());

            answer.isOk();
            assertThat(answer.at("/Items").valueStream().map(WireItems::item).toList())
                    .isEqualTo(ordered.stream()
                            .skip(i + 1L)
                            .filter(matching::contains)
                            .toList());
        }
    }

    @Test
    void repeated_alternatives_do_not_multiply_and_too_many_keys_are_refused() {
        String repeated = "SELECT * FROM shop WHERE " + "(nr = 11 OR nr = 12) AND ".repeat(300) + "id = 'a'";
        String many = "SELECT * FROM shop WHERE id IN ['a', 'b', 'c'] AND nr IN "
                + IntStream.range(0, 100).boxed().toList();

        assertThat(pages(repeated, 9, false)).containsExactly(items.subList(0, 2));
        dynamo.send("ExecuteStatement", StatementsTest.statement(many)).isInvalid("Too many decomposed");
    }

    @Test
    void a_query_that_skips_an_attribute_of_the_key_is_told_the_rule() {
        for (String tests : List.of("ones = :n", "tens > :n AND ones > :n")) {
            dynamo.send(
                            "Query",
                            "{TableName:'shop', IndexName:'byDigits', KeyConditionExpression:'id = :a AND %s', ExpressionAttributeValues:{':a':{S:'a'}, ':n':{N:'1'}}}",
                            tests)
                    .isInvalid("Each RANGE attribute", "equality", "tens has none");
        }
    }

    private static List<List<Item>> pages(String text, int limit, boolean isConsistent) {
        ObjectNode request =
                Replies.object().put("Statement", text).put("Limit", limit).put("ConsistentRead", isConsistent);
        List<List<Item>> pages = new ArrayList<>();
        do {
            Answer answer = dynamo.send("ExecuteStatement", request.toString());
            pages.add(answer.at("/Items").valueStream().map(WireItems::item).toList());
            request.put("NextToken", answer.at("/NextToken").textValue());
        } while (request.hasNonNull("NextToken"));
        return pages;
    }
}
