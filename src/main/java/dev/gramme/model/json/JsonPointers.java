package dev.gramme.model.json;

import dev.gramme.model.text.Rejection;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks JSON Pointers (RFC 6901). */
public final class JsonPointers {
    private static final Pattern UNKNOWN_ESCAPE = Pattern.compile("~(?![01])");
    /** As in JSONPath and jq. */
    private static final Pattern ROOT = Pattern.compile("^\\$?\\.");

    private static final Pattern POSITION = Pattern.compile("\\[([0-9]++)]");

    private JsonPointers() {}

    /** Returns how to correct a text that is not a pointer; empty if it is one. */
    public static Optional<Rejection> rejection(String pointer) {
        if (!pointer.isEmpty() && pointer.charAt(0) != '/') {
            return Rejection.of("it must begin with a slash, as in " + meant(pointer));
        }
        return pointer.indexOf('~') >= 0 && UNKNOWN_ESCAPE.matcher(pointer).find()
                ? Rejection.of("write ~0 for a tilde in a name, and ~1 for a slash")
                : Optional.empty();
    }

    /** Translates a path such as {@code seats[0].state}. */
    private static String meant(String path) {
        String steps = POSITION.matcher(ROOT.matcher(path.strip()).replaceFirst(""))
                .replaceAll(".$1")
                .replace('.', '/');
        return steps.startsWith("/") ? steps : '/' + steps;
    }
}
