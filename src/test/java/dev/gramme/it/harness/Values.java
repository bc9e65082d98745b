package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;

/** Extracts the values from the response to a read. */
public final class Values {
    private static final ObjectMapper JSON = new ObjectMapper();

    private Values() {}

    /** Returns no value for a missing key, and several for siblings. */
    public static List<String> of(HttpResponse<String> answer) {
        return switch (answer.statusCode()) {
            case 200 -> List.of(answer.body());
            case 300 -> siblings(answer.body());
            case 404 -> List.of();
            default -> throw new AssertionError(answer + " " + answer.body());
        };
    }

    private static List<String> siblings(String body) {
        List<String> values = new ArrayList<>();
        for (JsonNode sibling : json(body).path("siblings")) {
            values.add(sibling.path("text").asText());
        }
        return values;
    }

    /** Returns a text as JSON. */
    public static String quoted(String text) {
        return JSON.valueToTree(text).toString();
    }

    public static JsonNode json(String body) {
        try {
            return JSON.readTree(body);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(body, e);
        }
    }

    /** Returns the response, and fails unless it is a success. */
    public static HttpResponse<String> ok(HttpResponse<String> answer) {
        assertThat(answer.statusCode()).as("%s: %s", answer, answer.body()).isBetween(200, 204);
        return answer;
    }
}
