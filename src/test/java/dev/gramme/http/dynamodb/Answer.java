package dev.gramme.http.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.http.HttpResponse;
import java.util.List;

/**
 * An answer of DynamoDB's API, with assertions. Expected JSON may have single quotes and unquoted names, and parts of
 * the answer are named by JSON pointers such as {@code /Items/0/id}.
 */
public final class Answer {
    private static final int MAX_SHOWN = 1_000;
    private static final ObjectMapper LENIENT = new ObjectMapper(JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build());

    private final HttpResponse<String> response;
    private final JsonNode json;
    private final String exchange;

    Answer(String request, HttpResponse<String> response) {
        this.response = response;
        this.json = parse(response.body());
        this.exchange = shortened(request) + "\n  answered " + status() + " " + shortened(response.body());
    }

    public static JsonNode parse(String json) {
        try {
            return LENIENT.readTree(json);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("not JSON: " + shortened(json), e);
        }
    }

    private static String shortened(String text) {
        return text.length() <= MAX_SHOWN ? text : text.substring(0, MAX_SHOWN) + "…";
    }

    int status() {
        return response.statusCode();
    }

    HttpResponse<String> response() {
        return response;
    }

    /** Returns a part of a successful answer, or a missing node. */
    public JsonNode at(String pointer) {
        return isOk().json.at(pointer);
    }

    /** Returns a scalar attribute of each item of a page, as text. */
    List<String> column(String attribute) {
        return at("/Items")
                .valueStream()
                .map(item -> item.required(attribute).elements().next().asText())
                .toList();
    }

    public Answer isOk() {
        assertThat(status()).as("%s", this).isEqualTo(200);
        return this;
    }

    /** Asserts success and the whole body. */
    public Answer is(String expected) {
        return isOk().has("", expected);
    }

    /** Asserts a part of the body. The order of an object's members does not count. */
    Answer has(String pointer, String expected) {
        assertThat((Object) json.at(pointer)).as("%s of %s", pointer, this).isEqualTo(parse(expected));
        return this;
    }

    /** Asserts success, and that a part is absent. */
    Answer lacks(String pointer) {
        assertThat(at(pointer).isMissingNode())
                .as("%s is absent in %s", pointer, this)
                .isTrue();
        return this;
    }

    /** Asserts the status 400, the error's type without its namespace, and parts of its message. */
    Answer isRefused(String type, String... messageParts) {
        return fails(400, type, messageParts);
    }

    /** Asserts a ValidationException. */
    Answer isInvalid(String... messageParts) {
        return isRefused("ValidationException", messageParts);
    }

    Answer fails(int status, String type, String... messageParts) {
        assertThat(json.path("__type").asText()).as("%s", this).endsWith("#" + type);
        assertThat(status()).as("%s", this).isEqualTo(status);
        for (String part : messageParts) {
            assertThat(json.path("message").asText()).as("%s", this).contains(part);
        }
        return this;
    }

    @Override
    public String toString() {
        return exchange;
    }
}
