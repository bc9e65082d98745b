package dev.gramme.tools.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import dev.gramme.model.text.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the advice for an object that lacks the field named by {@code --key-field} or {@code --sort-field}. It lists
 * the fields that the object has, and suggests the most similar one, as in "Did you mean --key-field /user/id?".
 * {@link KeyFields} appends it to its error.
 */
final class MissingField {
    private static final int MAX_NAMES = 12;

    private MissingField() {}

    /** @param flag the one that has named the field */
    static String advice(String object, String wanted, String flag) throws IOException {
        if (object.matches("(?s)\\{\"Items?\":.*")) {
            return JsonKeyValue.DYNAMODB;
        }
        List<String> names = new ArrayList<>();
        String guess = "";
        int best = 0;
        try (JsonParser parser = JsonKeyValue.JSON.createParser(object)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token != JsonToken.FIELD_NAME) {
                    continue;
                }
                JsonStreamContext field = parser.getParsingContext();
                if (field.getParent().inRoot() && names.size() <= MAX_NAMES) {
                    names.add(names.size() == MAX_NAMES ? "…" : InputLayout.shortened(parser.currentName()));
                }
                if (spelling(field).equals(wanted)
                        || field.pathAsPointer().toString().equals(wanted)) {
                    return "The field is there, but has no value";
                }
                int likeness = likeness(field, wanted);
                if (likeness > best) {
                    best = likeness;
                    guess = suggestion(field, wanted, flag);
                }
            }
        }
        return Printable.of(
                names.isEmpty()
                        ? "The record has no fields"
                        : "The object has the fields " + String.join(", ", names) + guess);
    }

    private static String spelling(JsonStreamContext field) {
        return field.getParent().inRoot()
                ? field.getCurrentName()
                : field.pathAsPointer().toString();
    }

    /**
     * Scores a field: 3 for the wanted path in another notation, 2 for the wanted name in another place, 1 for a name
     * that ends with it, and otherwise 0.
     */
    private static int likeness(JsonStreamContext field, String wanted) {
        String name = letters(field.getCurrentName());
        String lastStep = letters(wanted.replaceFirst(".*[./]", ""));
        if (letters(spelling(field)).equals(letters(wanted))) {
            return 3;
        }
        return name.equals(lastStep) ? 2 : name.endsWith(lastStep) ? 1 : 0;
    }

    private static String letters(String name) {
        return name.replaceAll("[^\\p{L}\\p{N}]", "").toLowerCase(Locale.ROOT);
    }

    private static String suggestion(JsonStreamContext field, String wanted, String flag) {
        String pointer = field.pathAsPointer().toString();
        int array = pointer.indexOf("/0/");
        if (array < 0 || letters(pointer).equals(letters(wanted))) {
            return ". Did you mean " + flag + ' ' + spelling(field) + '?';
        }
        String path = Stream.of(pointer.substring(0, array).split("/"))
                .skip(1)
                .map(step -> step.matches("[A-Za-z_]\\w*") ? '.' + step : ".\"" + step + '"')
                .collect(Collectors.joining());
        return ". There is " + pointer + ". If the records are in that array, unwrap them with: jq -c '" + path
                + "[]' FILE";
    }
}
