package dev.gramme.model.document.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.gramme.model.document.Change;
import dev.gramme.model.document.JsonReader;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.testing.Allocations;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"seats":[{"state":"sold"}]}   | "/seats/0/state":{"notEquals":"sold"}  | false
            {"seats":[{"state":"sold"}]}   | "/seats/0/state":{"exists":false}      | false
            {"seats":[{"state":"sold"}]}   | "/seats/1/state":{"exists":false}      | true
            {"seats":[{"tags":["aisle"]}]} | "/seats/0/tags":{"lacks":"aisle"}      | false
            {"tags":["a","b"]}             | "/tags/1":{"equals":"b"}               | true
            {"tags":["a","b"]}             | "/tags/1/name":{"exists":false}        | true
            {"t":1.2345678901234567e-5}    | "/t":{"lessThan":1}                    | true
            {"t":1e21}                     | "/t":{"atLeast":1,"lessThan":1.1e21}   | true
            {"t":1e99999999999}            | "/t":{"greaterThan":9e999999999}       | true
            {"t":-1e-999999999}            | "/t":{"lessThan":0,"greaterThan":-0.1} | true
            """)
    void conditions_reach_into_arrays_and_compare_all_numbers(String json, String condition, boolean expected) {
        assertEquals(expected, holds(json, condition));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/seats/state", "/seats/-", "/seats/-1", "/seats/00/state", "/seats/*", "/seats/0/tags/x"})
    void a_step_into_an_array_that_is_no_position_is_refused(String pointer) {
        String change = "{\"if\":{\"" + pointer + "\":{\"exists\":false}},\"set\":{\"/a\":1}}";

        assertThatThrownBy(() -> changed("{\"seats\":[{\"tags\":[]}]}", change))
                .hasMessageContaining("is not a position");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "2027-03-01T13:30+01:00"                 | notEquals lessThan atMost lacks
            "2027-03-01T10:00:00-05:00"              | notEquals greaterThan atLeast lacks
            "2027-03-01T13:00:00.0000000001Z"        | notEquals greaterThan atLeast lacks
            "+1000000000-12-31T23:59:59.999999999Z"  | notEquals greaterThan atLeast lacks
            "2027-03-01T14:00:00+01:00[Europe/Rome]" | equals atMost atLeast lacks
            "2027-03-01 18:30:00.000+0530"           | equals atMost atLeast lacks
            1803906000.000000000                     | equals atMost atLeast lacks
            1803905999999                            | notEquals lessThan atMost lacks
            253402214400                             | notEquals greaterThan atLeast lacks
            253402300799.999999                      | notEquals greaterThan atLeast lacks
            253402300799999                          | notEquals greaterThan atLeast lacks
            253411200000                             | notEquals lessThan atMost lacks
            1803906000000000                         | notEquals lacks
            1e999999999                              | notEquals lacks
            [null,"2027-03-01t13:00z"]               | notEquals contains
            "2027-03-02"                             | notEquals greaterThan atLeast lacks
            "2027-02-30T13:00:00Z"                   | notEquals lessThan atMost lacks
            """)
    void a_time_is_compared_with_other_times_by_its_instant(String field, String passing) {
        String condition = "\"/t\":{\"asTimes\":[\"TEST\"],\"TEST\":\"2027-03-01T13:00:00Z\"}";

        assertThat("equals notEquals lessThan atMost greaterThan atLeast contains lacks".split(" "))
                .filteredOn(test -> holds("{\"t\":" + field + "}", condition.replace("TEST", test)))
                .containsExactly(passing.split(" "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"atMost\":\"2027-03-01T13:00Z\"", "\"equals\":\"2027-03-01T13:00\"", "\"equals\":5"})
    void only_a_test_with_a_time_and_an_offset_can_compare_instants(String test) {
        assertThatThrownBy(() -> changed("{}", "{\"if\":{\"/t\":{" + test + ",\"asTimes\":[\"equals\"]}}}"))
                .hasMessageContaining("/t needs that test with a time and its offset");
    }

    @Test
    void a_voucher_pays_once_however_its_number_is_spelled() {
        String pay = "{\"if\":{\"/open\":{\"contains\":10}},\"discard\":{\"/open\":10},\"increment\":{\"/paid\":10}}";
        String paid = changed("{\"open\":[10.0,2.50]}", pay);

        assertEquals("{\"open\":[2.50],\"paid\":10}", paid);
        assertThatThrownBy(() -> changed(paid, pay)).hasMessageContaining("does not hold");
    }

    @Test
    void a_discard_keeps_the_repeats_of_other_elements() {
        assertEquals(
                "{\"a\":[\"tea\",\"tea\"]}", changed("{\"a\":[\"tea\",\"tea\"]}", "{\"discard\":{\"/a\":\"milk\"}}"));
        assertEquals("{\"a\":[6,6.0]}", changed("{\"a\":[6,6.0,1]}", "{\"discard\":{\"/a\":1}}"));
    }

    @Test
    void repeated_elements_can_be_discarded() {
        assertEquals("{\"a\":[1,3]}", changed("{\"a\":[6,6.0,1]}", "{\"add\":{\"/a\":3},\"discard\":{\"/a\":6}}"));
    }

    @Test
    void a_change_whose_result_could_not_be_changed_again_is_refused() {
        String deep = "[".repeat(900) + "]".repeat(900);
        String manyLongPaths = IntStream.range(0, 20)
                .mapToObj(i -> "\"/" + i + "/a".repeat(495) + "\":1")
                .collect(Collectors.joining(","));
        for (String change : List.of(
                "{\"set\":{\"" + "/a".repeat(400) + "\":" + deep + "}}",
                "{\"add\":{\"/a/b/c/d\":" + "[".repeat(998) + "]".repeat(998) + "}}",
                "{\"increment\":{" + manyLongPaths + "}}")) {
            assertThatThrownBy(() -> changed(null, change)).hasMessageContaining("would be unreadable");
        }
        String deepest = changed(null, "{\"set\":{\"" + "/a".repeat(100) + "\":" + deep + "}}");
        assertTrue(holds(deepest, "\"" + "/a".repeat(100) + "/0\":{\"exists\":true}"));
    }

    @Test
    void a_long_operand_is_read_once_for_all_elements() {
        String json = IntStream.range(0, 4_000)
                .mapToObj(i -> "\"" + i + "\"")
                .collect(Collectors.joining(",", "{\"a\":[", "]}"));
        String condition = "\"/a\":{\"lacks\":\"" + "x".repeat(900_000) + "\"}";
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertTrue(holds(json, condition));
        assertTrue(threads.getCurrentThreadAllocatedBytes() - before < 200_000_000);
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
        assertThatThrownBy(() -> changed("hello", "{\"set\":{\"/a\":1}}")).hasMessageContaining("not a JSON");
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

    private static String withFields(int fields) {
        return IntStream.range(0, fields).mapToObj(i -> "\"f" + i + "\":1").collect(Collectors.joining(",", "{", "}"));
    }

    @Test
    void refusing_a_value_with_too_many_fields_costs_little_more_than_parsing_it() {
        String json = withFields(80_000);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        JsonReader.leaves(Bytes.utf8(json));
        long parsed = threads.getCurrentThreadAllocatedBytes();

        assertThatThrownBy(() -> changed(json, "{\"increment\":{\"/f1\":1}}"))
                .hasMessageContaining("the limit is 4096");
        assertThat(threads.getCurrentThreadAllocatedBytes() - parsed).isLessThan(2 * (parsed - before));
    }

    @Test
    void a_change_may_bring_a_value_with_too_many_fields_within_the_limit() {
        String json = "{\"a\":1,\"large\":" + withFields(5_000) + "}";

        assertEquals("{\"a\":1,\"large\":0}", changed(json, "{\"set\":{\"/large\":0}}"));
        assertThat(changed(json, "{\"remove\":[\"/a\"]}")).startsWith("{\"large\"");
    }

    @Test
    void refusing_a_patch_takes_no_more_work_for_a_value_that_is_further_beyond_the_limit() {
        assertThat(bytesToRefusePatchOf(80_000)).isLessThan(2 * bytesToRefusePatchOf(8_000));
    }

    private static long bytesToRefusePatchOf(int fields) {
        String json =
                IntStream.range(0, fields).mapToObj(i -> "\"f" + i + "\":1").collect(Collectors.joining(",", "{", "}"));
        Content value = Content.value(Bytes.utf8(json), "application/json");
        Action.Patch patch =
                Change.patch(Bytes.utf8("{\"increment\":{\"/f1\":1}}")).asPatch(Bytes.EMPTY);
        return Allocations.leastBytesOf(() ->
                assertThatThrownBy(() -> PlainDocument.changed(value, patch)).hasMessageContaining("too many values"));
    }
}
