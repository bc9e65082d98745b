package dev.gramme.cli.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The sort key of a JSON object, from {@code sort} or {@code sortBase64}. A field that is null counts as absent. */
final class SortField {
    private @Nullable String text;
    private byte @Nullable [] decoded;
    private String problem = "";

    /** @param token the first of the field's value */
    void take(String name, JsonToken token, JsonParser parser) throws IOException {
        if (token == JsonToken.VALUE_NULL) {
            return;
        }
        if (!token.isScalarValue() || parser.getText().isEmpty()) {
            problem =
                    name + " must be a text or a number, and not empty. For the value of the key itself, leave it out";
        } else if (name.equals("sort")) {
            text = parser.getText();
        } else {
            try {
                decoded = Base64.getDecoder().decode(parser.getText());
            } catch (IllegalArgumentException e) {
                problem = name + " is not Base64: " + e.getMessage();
            }
        }
    }

    /**
     * Returns the sort key; empty if the object has none.
     *
     * @throws BadRecordException if a field had an invalid value
     */
    byte[] bytes(long line) throws BadRecordException {
        if (!problem.isEmpty()) {
            throw new BadRecordException(line, problem);
        }
        return decoded != null ? decoded : text != null ? ImportRecord.utf8(text) : new byte[0];
    }
}
