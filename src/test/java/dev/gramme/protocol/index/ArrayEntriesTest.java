package dev.gramme.protocol.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.ring.Key;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which entries a value has in an index over an array. */
class ArrayEntriesTest {
    private static List<Bytes> keysOfEntries(String pointer, String json) {
        Version version = new Version(new Dot(5, 1), 9, Content.value(Bytes.utf8(json), "application/json"));
        List<Index> indexes = List.of(new Index("tag", List.of(pointer), 7, true));
        return Entries.of(Key.of("posts", "p"), Register.alone(version), indexes, 8).keySet().stream()
                .map(Key::name)
                .toList();
    }

    private static String rejection(String... fields) {
        return Rejection.toText(
                Indexes.of(List.of(Index.of("tag", List.of(fields)))).rejection(false));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /t/~*        | {"t":["a","b","a",true,null,["c"],{"d":1}]}      | a b true
            /t/~*        | {"t":[1,1.0,1e0,2]}                              | 1 2
            /t/~*        | {"t":"a"}                                        |
            /t/~*        | {"t":{"~*":"a","*":"b"}}                         |
            /t/~*        | {"t":["a"]                                       |
            /~*          | ["a","b"]                                        | a b
            /t/~*/sku    | {"t":[{"sku":"a"},{"n":1},{"sku":"b"},"c"]}      | a b
            /t/~*/1      | {"t":[["a","b"],["c","d"]]}                      | b d
            /t/~*/u/~*   | {"t":[{"u":["a","b"]},{"u":"c"},{"u":["d"]}]}    | a b d
            /t/~*/~*     | {"t":[["a"],"b",["c"]]}                          | a c
            /t           | {"t":["a"]}                                      |
            /t/*         | {"t":["a"]}                                      |
            /t/*         | {"t":{"*":"a"}}                                  | a
            /t/~0*       | {"t":["a"]}                                      |
            /t/~0*       | {"t":{"~*":"a"}}                                 | a
            """)
    void only_the_step_for_each_element_leads_to_all_of_them(String pointer, String json, String elements) {
        assertThat(rejection(pointer)).isEmpty();
        assertThat(keysOfEntries(pointer, json))
                .isEqualTo(Arrays.stream(elements == null ? new String[0] : elements.split(" "))
                        .map(element -> Entries.keyOf(List.of(Bytes.utf8(element))))
                        .toList());
    }

    @Test
    void a_value_with_too_many_elements_has_a_single_entry() {
        assertThat(keysOfEntries("/~*", numbers(100))).hasSize(100).doesNotContain(ArrayEntries.OVERFLOW);
        assertThat(keysOfEntries("/~*", numbers(101))).containsExactly(ArrayEntries.OVERFLOW);
        assertThat(keysOfEntries("/~*", numbers(100_000))).containsExactly(ArrayEntries.OVERFLOW);
    }

    @Test
    void a_value_whose_entries_are_too_large_together_has_a_single_one() {
        List<String> texts = IntStream.range(100, 170)
                .mapToObj(i -> '"' + "x".repeat(250) + i + '"')
                .toList();

        assertThat(keysOfEntries("/~*", texts.subList(0, 60).toString())).hasSize(60);
        assertThat(keysOfEntries("/~*", texts.toString())).containsExactly(ArrayEntries.OVERFLOW);
    }

    private static String numbers(int count) {
        return IntStream.range(0, count).boxed().toList().toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/tags~*", "/tags/~*x", "/tags/~**", "/tags/~*\n", "/tags/~", "~*", "tags/~*"})
    void the_step_must_stand_alone(String pointer) {
        assertThat(rejection(pointer)).contains("is not a JSON Pointer", "/tags/~*");
    }

    @Test
    void the_second_field_can_not_have_the_step() {
        assertThat(rejection("/items/~*/sku", "/items/~*/price")).contains("the second field", "~*");
    }
}
