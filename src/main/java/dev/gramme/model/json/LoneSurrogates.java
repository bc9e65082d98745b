package dev.gramme.model.json;

/**
 * JSON can hold half of a surrogate pair, as JavaScript writes it for a text that was cut. UTF-8 can't, and Java's
 * encoder turns it into a question mark. So it is escaped in JSON, and refused in keys and plain text.
 */
public final class LoneSurrogates {
    private LoneSurrogates() {}

    public static boolean occurIn(String text) {
        for (int i = 0, end = text.length(); i < end; i++) {
            char each = text.charAt(i);
            if (each >= Character.MIN_SURROGATE && each <= Character.MAX_SURROGATE) {
                if (Character.isBmpCodePoint(text.codePointAt(i))) {
                    return true;
                }
                i++;
            }
        }
        return false;
    }

    /** Returns JSON with the same meaning that UTF-8 can encode. */
    public static String escaped(String json) {
        if (!occurIn(json)) {
            return json;
        }
        StringBuilder escaped = new StringBuilder(json.length());
        json.codePoints().forEach(point -> {
            if (Character.getType(point) == Character.SURROGATE) {
                escaped.append("\\u").append(Integer.toHexString(point));
            } else {
                escaped.appendCodePoint(point);
            }
        });
        return escaped.toString();
    }
}
