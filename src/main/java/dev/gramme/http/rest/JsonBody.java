package dev.gramme.http.rest;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.Json;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.json.JsonLimits;
import dev.gramme.model.json.LoneSurrogates;
import dev.gramme.model.version.Bytes;
import java.io.IOException;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the JSON body of a request into a record. A body that does not fit is a 400 that says what to write instead.
 */
public final class JsonBody {
    private JsonBody() {}

    /** Refuses other media types. Many clients send none, and that is fine. */
    public static void checkType(@Nullable String type) {
        if (type != null && !type.strip().toLowerCase(Locale.ROOT).startsWith("application/json")) {
            throw ProblemKind.UNSUPPORTED_TYPE.failed("the body must be application/json, not " + type);
        }
    }

    public static ObjectNode parse(Bytes body) {
        try {
            if (Json.tree(body.array()) instanceof ObjectNode object) {
                checkUnicode(object);
                return object;
            }
        } catch (StreamConstraintsException e) {
            throw invalid("the body " + JsonLimits.describe(e));
        } catch (IOException e) {
            throw invalid("the body is not JSON" + place(e, false));
        }
        throw invalid("the body is not a JSON object");
    }

    /**
     * Refuses strings with half of a surrogate pair. UTF-8 encoding would turn that into a question mark, so a name or
     * prefix would be stored as a different one.
     */
    private static void checkUnicode(JsonNode json) {
        if (json.isTextual() && LoneSurrogates.occurIn(json.textValue())) {
            throw invalid("a string in the body has a lone surrogate, which is not valid Unicode");
        }
        json.forEach(JsonBody::checkUnicode);
    }

    /**
     * Says where the parser has stopped, if it knows.
     *
     * @param isLine whether the parser read just one line of the body. The caller then names the line itself
     */
    public static String place(Exception failure, boolean isLine) {
        JsonLocation place = failure instanceof JsonProcessingException json ? json.getLocation() : null;
        if (place == null) {
            return "";
        }
        return ": see " + (isLine ? "" : "line " + place.getLineNr() + ", ") + "column " + place.getColumnNr();
    }

    public static <T> T read(ObjectNode body, Class<T> type) {
        try {
            return Json.readStrictly(body, type);
        } catch (UnrecognizedPropertyException e) {
            String known = e.getKnownPropertyIds().stream()
                    .map(String::valueOf)
                    .sorted()
                    .collect(Collectors.joining(", "));
            throw invalid("unknown field '" + e.getPropertyName() + "'"
                    + (known.isEmpty() ? "; there are none" : "; the fields are " + known));
        } catch (JsonMappingException e) {
            throw invalid(mismatch(body, e));
        } catch (JsonProcessingException e) {
            throw invalid("the body is not valid: " + e.getOriginalMessage());
        }
    }

    /** Names the field, the type that it should have, and the value that it has. */
    private static String mismatch(ObjectNode body, JsonMappingException e) {
        if (e.getPath().isEmpty()) {
            return "the body is not valid: " + e.getOriginalMessage();
        }
        String field = e.getPath().getFirst().getFieldName();
        JsonNode value = body.path(field);
        Class<?> type = e instanceof MismatchedInputException mismatch ? mismatch.getTargetType() : null;
        return (e.getPath().size() == 1 ? "" : "each of ") + field + " must be " + describe(type) + ", not " + value;
    }

    private static String describe(@Nullable Class<?> type) {
        if (type == String.class) {
            return "text";
        }
        if (type == boolean.class) {
            return "true or false";
        }
        return type == null || type.isPrimitive() ? "a whole number" : "a list";
    }

    public static ProblemException invalid(String detail) {
        return ProblemKind.BAD_BODY.failed(detail);
    }
}
