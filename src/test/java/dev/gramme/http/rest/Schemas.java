package dev.gramme.http.rest;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.RawHttp;
import dev.gramme.http.RawHttp.Answer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks answers against the schemas of an OpenAPI document: all required fields are there, no field is unknown, and
 * the types match.
 */
final class Schemas {
    /** The headers that belong to an operation. The others are the same everywhere. */
    private static final Pattern CHECKED = Pattern.compile(
            "(?i)(Gramme-(?!Meta-)|ETag|Last-Modified|Location|Content-Encoding|Retry-After|Idempotency-Key)[^:]*:");

    private final JsonObject document;

    Schemas(JsonObject document) {
        this.document = document;
    }

    /** Reads the document of a running server. */
    static JsonObject document(URL server) throws IOException {
        return new JsonObject(
                RawHttp.ask(server, "GET", "/q/openapi?format=json").text());
    }

    /**
     * Checks the status, the headers and the body of an answer.
     *
     * @param method in lower case
     * @param path as in the document
     */
    void check(String method, String path, Answer answer) {
        JsonObject operation =
                document.getJsonObject("paths").getJsonObject(path).getJsonObject(method);
        String where = method + ' ' + path + ' ' + answer.status();
        JsonObject documented = operation.getJsonObject("responses").getJsonObject(Integer.toString(answer.status()));
        assertNotNull(documented, where);
        JsonObject response = resolved(documented);
        checkHeaders(response.getJsonObject("headers", new JsonObject()), answer, where);
        JsonObject bodies = response.getJsonObject("content", new JsonObject());
        String type = String.valueOf(answer.header("Content-Type"));
        JsonObject body = bodies.getJsonObject(type);
        boolean empty = answer.body().length == 0;
        assertTrue(empty || body != null || bodies.containsKey("*/*"), where + " is " + type);
        if (!empty && body != null && type.endsWith("json")) {
            check(body.getJsonObject("schema"), new JsonObject(answer.text()), where);
        }
    }

    /** Checks the example of each JSON body, and returns their number. */
    int checkExamples() {
        return checkExamples(document.getJsonObject("paths"), "");
    }

    private int checkExamples(JsonObject part, String where) {
        int checked = 0;
        for (String name : part.fieldNames()) {
            if (name.equals("example") && part.containsKey("schema") && !part.containsKey("in")) {
                check(part.getJsonObject("schema"), part.getValue(name), where);
                checked++;
            } else if (part.getValue(name) instanceof JsonObject below) {
                checked += checkExamples(below, where + ' ' + name);
            }
        }
        return checked;
    }

    private void checkHeaders(JsonObject documented, Answer answer, String where) {
        for (String name : documented.fieldNames()) {
            boolean required = resolved(documented.getJsonObject(name)).getBoolean("required", false);
            assertTrue(!required || answer.header(name) != null, where + " has no " + name);
        }
        answer.head()
                .lines()
                .filter(line -> CHECKED.matcher(line).lookingAt())
                .map(line -> line.substring(0, line.indexOf(':')))
                .forEach(name -> assertTrue(documented.containsKey(name), where + " has " + name));
    }

    private JsonObject resolved(JsonObject schema) {
        String reference = schema.getString("$ref");
        if (reference == null) {
            return schema;
        }
        JsonObject found = document;
        for (String step : reference.substring(2).split("/")) {
            found = found.getJsonObject(step);
        }
        return resolved(found);
    }

    private void check(JsonObject reference, @Nullable Object value, String where) {
        JsonObject schema = resolved(reference);
        if (Set.of("description").containsAll(schema.fieldNames())) {
            return; // Any JSON value.
        }
        if (schema.containsKey("oneOf")) {
            schema = resolved(
                    value == null
                            ? new JsonObject().put("type", "null")
                            : schema.getJsonArray("oneOf").getJsonObject(0));
        }
        List<JsonObject> parts = new ArrayList<>();
        gather(schema, parts);
        for (JsonObject part : parts) {
            assertTrue(
                    isOfType(part.getValue("type"), value), where + " is " + value + ", not " + part.getValue("type"));
            JsonArray constants = part.getJsonArray("enum");
            assertTrue(constants == null || constants.contains(value), where + " is " + value);
        }
        if (value instanceof JsonObject object) {
            checkFields(parts, object, where);
        } else if (value instanceof JsonArray array) {
            JsonObject items = schema.getJsonObject("items");
            array.forEach(item -> check(items, item, where + "[]"));
        }
    }

    private void checkFields(List<JsonObject> parts, JsonObject object, String where) {
        Set<String> known = new HashSet<>();
        for (JsonObject part : parts) {
            part.getJsonArray("required", new JsonArray())
                    .forEach(name -> assertTrue(object.containsKey((String) name), where + " has no " + name));
            JsonObject properties = part.getJsonObject("properties", new JsonObject());
            properties.fieldNames().stream().filter(object::containsKey).forEach(name -> {
                known.add(name);
                check(properties.getJsonObject(name), object.getValue(name), where + "." + name);
            });
            if (part.containsKey("additionalProperties")) {
                known.addAll(object.fieldNames());
            }
        }
        assertTrue(
                known.containsAll(object.fieldNames()), () -> where + " has " + object.fieldNames() + ", not " + known);
    }

    private void gather(JsonObject schema, List<JsonObject> parts) {
        JsonArray all = schema.getJsonArray("allOf");
        if (all == null) {
            parts.add(schema);
        } else {
            all.forEach(part -> gather(resolved((JsonObject) part), parts));
        }
    }

    private static boolean isOfType(@Nullable Object type, @Nullable Object value) {
        if (type instanceof JsonArray several) {
            return several.stream().anyMatch(one -> isOfType(one, value));
        }
        return switch ((String) type) {
            case "object" -> value instanceof JsonObject;
            case "array" -> value instanceof JsonArray;
            case "string" -> value instanceof String;
            case "integer" -> value instanceof Integer || value instanceof Long;
            case "number" -> value instanceof Number;
            case "boolean" -> value instanceof Boolean;
            case "null" -> value == null;
            default -> throw new IllegalArgumentException("type " + type);
        };
    }
}
