package dev.gramme.http.rest.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.MultiMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EntityTagListTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\0',
            value = {
                "\"a-1\"            | true  | true",
                "\"x\", \"a-1\"     | true  | true",
                "\"x\" ,\"a-1\"     | true  | true",
                ", ,\"a-1\",        | true  | true",
                "*                  | true  | true",
                "W/\"a-1\"          | false | true",
                "\"x\",W/\"a-1\"    | false | true",
                "\"x,*,y\"          | false | false",
                "a-1                | false | false",
                "\"a-1              | false | false",
                "\"A-1\"            | false | false",
                ",                  | false | false",
            })
    void a_list_names_a_tag(String text, boolean strongly, boolean weakly) {
        List<String> tags = List.of("\"a-1\"");
        assertEquals(strongly, new EntityTagList(text).names(tags, false));
        assertEquals(weakly, new EntityTagList(text).names(tags, true));
    }

    @Test
    void all_lines_of_the_header_count() {
        MultiMap headers =
                MultiMap.caseInsensitiveMultiMap().add("If-Match", "\"x\"").add("If-Match", "\"a-1\"");
        assertEquals(true, EntityTagList.of(headers, "If-Match").names(List.of("\"a-1\""), false));
        assertEquals(null, EntityTagList.of(headers, "If-None-Match"));
    }
}
