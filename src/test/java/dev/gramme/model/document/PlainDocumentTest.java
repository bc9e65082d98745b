package dev.gramme.model.document;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.Failure;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlainDocumentTest {
    private static final String SEAT =
            "{\"left\":2,\"name\":\"Ann\",\"row\":{\"a\":1,\"b\":null},\"sizes\":[1,2],\"tags\":[\"new\"]}";

    private static String changed(@Nullable String json, String change) {
        Content value = json == null ? null : Content.value(Bytes.utf8(json), "application/json");
        return PlainDocument.changed(value, Change.patch(Bytes.utf8(change)).asPatch(Bytes.EMPTY))
                .text();
    }

    private static boolean holds(@Nullable String json, String condition) {
        try {
            changed(json, "{\"if\":{" + condition + "},\"set\":{\"/sold\":true}}");
            return true;
        } catch (RefusedChangeException e) {
            assertEquals(Failure.CONDITION_FAILED, e.failure(), e.getMessage());
            return false;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "/left":{"equals":2.0}                       | true
            "/left":{"equals":"2"}                       | false
            "/left":{"notEquals":3}                      | true
            "/gone":{"notEquals":3}                      | true
            "/left":{"atLeast":2,"atMost":2}             | true
            "/left":{"greaterThan":2}                    | false
            "/left":{"lessThan":10}                      | true
            "/gone":{"lessThan":10}                      | false
            "/gone":{"atLeast":0}                        | false
            "/name":{"atLeast":0}                        | false
            "/name":{"greaterThan":"An"}                 | true
            "/row":{"equals":{"b":null,"a":1}}           | true
            "/row/b":{"exists":true}                     | true
            "/row/c":{"exists":false}                    | true
            "/tags":{"contains":"new"}                   | true
            "/sizes":{"contains":2,"lacks":3}            | true
            "/name":{"contains":"A"}                     | false
            "/left":{"equals":2},"/name":{"equals":"Bo"} | false
            """)
    void conditions_compare_fields(String condition, boolean expected) {
        assertEquals(expected, holds(SEAT, condition));
    }

    @Test
    void a_missing_document_has_no_fields() {
        assertTrue(holds(null, "\"\":{\"exists\":false}"));
        assertFalse(holds(null, "\"/left\":{\"exists\":true}"));
    }

    @Test
    void all_operations_of_documents_change_plain_json() {
        String change =
                "{\"set\":{\"/row/a\":5},\"remove\":[\"/name\"],\"increment\":{\"/left\":-0.5},\"add\":{\"/tags\":\"old\"},\"discard\":{\"/sizes\":1}}";

        assertEquals(
                "{\"left\":1.5,\"row\":{\"a\":5,\"b\":null},\"sizes\":[2],\"tags\":[\"new\",\"old\"]}",
                changed(SEAT, change));
    }

    @Test
    void a_value_that_is_no_json_can_only_be_replaced() {
        assertThatThrownBy(() -> changed("hello", "{\"set\":{\"/a\":1}}")).hasMessageContaining("no JSON");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "/left":1                | must be an object with tests
            "/left":{}               | must be an object with tests
            "/left":{"min":1}        | there is no test 'min': use equals
            "/left":{"exists":"yes"} | needs true or false
            "/left":{"atLeast":[1]}  | needs a number or a text
            """)
    void a_wrong_condition_is_refused_with_the_remedy(String condition, String message) {
        assertThatThrownBy(() -> changed(SEAT, "{\"if\":{" + condition + "},\"remove\":\"/a\"}"))
                .hasMessageContaining(message);
    }
}
