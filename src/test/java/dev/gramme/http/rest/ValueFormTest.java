package dev.gramme.http.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.Json;
import dev.gramme.api.KeyList;
import dev.gramme.model.version.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValueFormTest {
    private static @Nullable String json(String value) {
        return ValueForm.json(Bytes.utf8(value).array());
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"z\":1.10, \"a\":[1e400,-0],\"z\":\"\\u00e4\\n\\ud800\"}", "null", "7", "\"\"", "[]"})
    void json_stays_as_it_is_stored(String value) {
        assertThat(json(value)).isEqualTo(value);
    }

    @Test
    void json_of_several_lines_becomes_one_line() {
        assertThat(json("{\r\n \"a\": 1\n}\n")).isEqualTo("{ \"a\": 1}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "tea",
                "{",
                "[1,]",
                "1\n2",
                "{}{}",
                "1,\"key\":2",
                "{}]",
                "007",
                "1.",
                "NaN",
                "truely",
                "\"a",
                "\"a\nb\"",
                "[\"a\nb\"]",
                "\"\\x\"",
                "[\"\\u12\"]",
                "{\"a\"}",
                "\uFEFF{}",
                "{\0}\0",
                "{}\0"
            })
    void anything_else_is_no_json(String value) {
        assertThat(json(value)).isNull();
    }

    @Test
    void json_that_is_not_utf8_or_too_deep_for_clients_is_not_embedded() {
        assertThat(ValueForm.json("\"ä\"".getBytes(StandardCharsets.ISO_8859_1)))
                .isNull();
        assertThat(json("[".repeat(60) + "]".repeat(60))).isNotNull();
        assertThat(json("[".repeat(61) + "]".repeat(61))).isNull();
    }

    @Test
    void a_long_value_is_written_whole() {
        String value = '"' + "a\uD83C\uDF75".repeat(30_000) + '"';
        KeyList.ListedKey key =
                new KeyList.ListedKey("k", null, null, null, null, null).withJson("t", Map.of(), null, value);

        assertThat(Bytes.of(Json.write(key)).text())
                .isEqualTo("{\"key\":\"k\",\"contentType\":\"t\",\"json\":" + value + "}");
    }
}
