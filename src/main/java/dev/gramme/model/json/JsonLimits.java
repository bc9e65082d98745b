package dev.gramme.model.json;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;

/** Words the JSON parser's default limits for users. Its own messages name Java methods. */
public final class JsonLimits {
    private JsonLimits() {}

    /** Returns the rest of a sentence whose subject is the JSON. */
    public static String describe(StreamConstraintsException exceeded) {
        String message = String.valueOf(exceeded.getMessage());
        if (message.contains("nesting depth")) {
            return "is nested more than " + StreamReadConstraints.DEFAULT_MAX_DEPTH + " levels deep";
        }
        if (message.startsWith("Number")) {
            return "has a number of more than " + StreamReadConstraints.DEFAULT_MAX_NUM_LEN + " digits";
        }
        return message.startsWith("Name")
                ? "has a field name of more than " + StreamReadConstraints.DEFAULT_MAX_NAME_LEN + " bytes"
                : "is too large or complex to be parsed";
    }
}
