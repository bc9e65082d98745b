package dev.gramme.project.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The comparison of OpenAPI documents notices what would change a generated client. */
class PublishedNamesTest {
    private static final String[] PLACES = {
        "parameters: [{name: p, in: query, schema: {%s}}]",
        "requestBody: {content: {application/json: {schema: {properties: {field: {%s}}}}}}",
        "responses: {200: {headers: {Header: {schema: {%s}}}}}"
    };

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        type: boolean                | oneOf: [{type: boolean}, {type: string}] | false
        type: string                 | type: [string, "null"]                   | false
        type: integer                | type: integer, format: int64             | false
        type: integer, default: 1    | type: integer, default: 2                | false
        type: integer, default: 1    | type: integer                            | false
        type: integer                | type: integer, default: 1                | false
        type: string, enum: [a]      | type: string, enum: [a, b]               | true
        """)
    void another_type_or_default_is_a_difference(String released, String today, boolean isCompatible)
            throws IOException {
        for (String place : PLACES) {
            assertThat(names(place, today).containsAll(names(place, released)))
                    .as(place)
                    .isEqualTo(isCompatible);
        }
    }

    private static Set<String> names(String place, String schema) throws IOException {
        return PublishedNames.ofDocument(
                new YAMLMapper().readTree("paths: {/p: {put: {" + place.formatted(schema) + "}}}"));
    }
}
