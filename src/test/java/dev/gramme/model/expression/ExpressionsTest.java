package dev.gramme.model.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Value;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpressionsTest {
    private static final Item ITEM = item(
            "{'s':{'S':'tea'},'n':{'N':'5'},'b':{'B':'AQID'},'ss':{'SS':['a','b']},'l':{'L':[{'N':'0'},{'N':'1'},{'N':'2'}]},'m':{'M':{'x':{'BOOL':true}}}}");
    private static final Item VALUES = item(
            "{':t':{'S':'t'},':a':{'S':'a'},':N':{'S':'N'},':1':{'N':'1'},':3':{'N':'3'},':5':{'N':'5.0'},':b':{'B':'AQI='},':ss':{'SS':['b','c']},':l':{'L':[{'S':'z'}]}}");

    private final Placeholders placeholders = new Placeholders(Map.of("#m", "m"), VALUES.attributes());

    private static Item item(String json) {
        return WireItems.item(StoredItems.parse(Bytes.utf8(json.replace('\'', '"'))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n = :5                                        | true
            n <> :5                                       | false
            gone <> :5                                    | true
            gone < :5 OR s > :5                           | false
            n BETWEEN :1 AND :5 AND s IN (:a, :t)         | false
            n = :1 AND n = :3 OR n = :5                   | true
            n = :1 AND (n = :3 OR n = :5)                 | false
            NOT n = :1 and not (n = :3)                   | true
            attribute_exists(#m.x) AND attribute_not_exists(l[3]) | true
            attribute_type(l[0], :N)                      | true
            begins_with(s, :t) AND begins_with(b, :b)     | true
            contains(s, :a) AND contains(ss, :a) AND contains(l, :1) | true
            size(l) = :3 AND (size(s)) = size(b)          | true
            """)
    void a_condition_holds_as_in_dynamodb(String condition, boolean holds) {
        assertThat(placeholders.condition("C", condition).holdsFor(ITEM)).isEqualTo(holds);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SET n = n - :1, o = n                         | {'n':{'N':'4'},'o':{'N':'5'}}
            SET o = if_not_exists(o, :3) + :1             | {'o':{'N':'4'}}
            SET l = list_append(:l, l)                    | {'l':{'L':[{'S':'z'},{'N':'0'},{'N':'1'},{'N':'2'}]}}
            SET l[9] = :t REMOVE l[0], l[2], l[3]         | {'l':{'L':[{'N':'1'},{'S':'t'}]}}
            ADD n :1, o :1, ss :ss                        | {'n':{'N':'6'},'o':{'N':'1'},'ss':{'SS':['a','b','c']}}
            DELETE ss :ss REMOVE #m.x                     | {'ss':{'SS':['a']},'m':{'M':{}}}
            """)
    void an_update_reads_the_item_as_it_was(String text, String changed) {
        Update update = placeholders.update("U", text);

        assertThat(update.appliedTo(ITEM).only(update.attributes())).isEqualTo(item(changed));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SET n = :1 SET o = :1       | Invalid U: The "SET" section can only be used once in an update expression;
            SET name = :1,              | Invalid U: Syntax error; token: "<EOF>", near: ","
            SET name = :1               | Invalid U: Attribute name is a reserved keyword; reserved keyword: name
            SET l = :1 REMOVE l[0]      | path one: [l], path two: [l, [0]]
            SET n = size(l)             | The function is not allowed in an update expression; function: size
            ADD n :t                    | operator: ADD, operand type: STRING
            SET n = s + :1              | An operand in the update expression has an incorrect data type
            SET n = gone                | refers to an attribute that does not exist in the item
            SET gone.x = :1             | The document path provided in the update expression is invalid for update
            """)
    void a_wrong_update_is_refused_in_the_words_of_aws(String text, String message) {
        assertThatThrownBy(() -> placeholders.update("U", text).appliedTo(ITEM))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining(message);
    }

    @Test
    void a_projection_keeps_the_order_of_lists() {
        assertThat(placeholders.projection("P", "l[2], l[0], m.gone, s").of(ITEM))
                .isEqualTo(item("{'s':{'S':'tea'},'l':{'L':[{'N':'0'},{'N':'2'}]}}"));
    }

    @Test
    void deep_parentheses_are_refused_and_do_not_overflow_the_stack() {
        assertThatThrownBy(() -> placeholders.condition("C", "(".repeat(4_000))).isInstanceOf(Refusal.class);
    }

    @Test
    void a_small_item_whose_numbers_have_millions_of_digits_is_not_stored() {
        Item item = ITEM.with("l", new Value.ListOf(Collections.nCopies(40_000, Value.Decimal.parse("1E125"))));
        assertThatThrownBy(() -> StoredItems.encode(item))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("4 MiB");
    }

    @Test
    void a_stored_item_is_read_back_whole() {
        Item item = ITEM.with("big", Value.Decimal.parse("-1.2345678901234567890123456789012345678E+125"))
                .with("none", new Value.Null());

        assertThat(StoredItems.decode(StoredItems.encode(item))).isEqualTo(item);
    }
}
