package dev.gramme.model.json;

import java.util.Arrays;
import java.util.Objects;

/**
 * Compares JSON values in their compact form, which has no white space, the fields of each object in the order of their
 * names, and only one way to escape each character. Two such texts can still spell a number differently.
 */
public final class JsonValues {
    private JsonValues() {}

    /**
     * Returns a text that is the same for two values exactly if they are equal. It is only for comparing them: a value
     * is stored and shown with the digits that its client wrote.
     */
    public static String identity(String compact) {
        if (compact.startsWith("\"")) {
            return compact;
        }
        StringBuilder identity = new StringBuilder(compact.length() + 8);
        int start = 0;
        while (start < compact.length()) {
            char first = compact.charAt(start);
            int end = start + 1;
            if (first == '-' || (first >= '0' && first <= '9')) {
                while (end < compact.length() && ",]}".indexOf(compact.charAt(end)) < 0) {
                    end++;
                }
                String number = compact.substring(start, end);
                identity.append(Objects.toString(JsonNumber.parse(number), number));
            } else {
                end = first == '"' ? endOfText(compact, end) : end;
                identity.append(compact, start, end);
            }
            start = end;
        }
        return identity.toString();
    }

    /** Returns the position after the closing quote. */
    private static int endOfText(String json, int from) {
        int at = from;
        while (json.charAt(at) != '"') {
            at += json.charAt(at) == '\\' ? 2 : 1;
        }
        return at + 1;
    }

    /** Compares two texts, without their quotes and escapes, by their code points. That is the order of UTF-8 too. */
    public static int compareTexts(String one, String other) {
        return Arrays.compare(one.codePoints().toArray(), other.codePoints().toArray());
    }
}
