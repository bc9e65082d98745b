package dev.gramme.http.rest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import dev.gramme.api.KeyName;
import dev.gramme.http.problem.ProblemKind;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** How an answer with many keys shows their values: the parameter {@code values}. */
public enum ValueForm {
    NONE,

    /** Each value is a list of siblings, in Base64 and as text. */
    SIBLINGS,

    /**
     * A value that is valid JSON is embedded in the answer as JSON. A key with several siblings, or with any other
     * value, is shown as for {@link #SIBLINGS}.
     */
    JSON;

    /** The parsers of clients limit the depth too, and one value must not make a whole answer unreadable. */
    private static final int MAX_DEPTH = 60;

    private static final JsonFactory PARSERS = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    /** @param parameter null if it is not given */
    public static ValueForm parse(@Nullable String parameter) {
        return switch (parameter == null ? "false" : parameter) {
            case "false" -> NONE;
            case "true" -> SIBLINGS;
            case "json" -> JSON;
            default ->
                throw ProblemKind.BAD_PARAMETER.exception(
                        "values must be true, false or json, not '" + parameter + "'");
        };
    }

    /**
     * Returns a value as it is stored, but on one line; null unless it is a single JSON value in UTF-8.
     *
     * @param value without a content coding
     */
    public static @Nullable String json(byte[] value) {
        String text = KeyName.textOf(value);
        if (text == null) {
            return null;
        }
        try (JsonParser parser = PARSERS.createParser(text)) {
            boolean isEmpty = parser.nextToken() == null;
            // JSON has line ends only between its tokens, where they mean nothing.
            return isEmpty || parser.skipChildren().nextToken() != null
                    ? null
                    : text.replace("\n", "").replace("\r", "");
        } catch (IOException noJson) {
            return null;
        }
    }
}
