package dev.gramme.runtime.failures;

import dev.gramme.model.access.SecretText;
import java.util.regex.Pattern;

/** A failure with the detail and the hint that its client got. Both may name keys and quote the request. */
public record Explained(FailureType type, String detail, String hint) {
    private static final int MAX_CHARACTERS = 400;

    /** A word as long as a secret, a long quotation, or the rest of a word that was cut. */
    private static final Pattern PRIVATE = Pattern.compile(
            "(?<!\\w)'[^']{" + SecretText.MIN_CHARACTERS + ",}(?:'|$)|\\S{" + SecretText.MIN_CHARACTERS + ",}|\\S*…$");

    public Explained {
        detail = cut(detail);
        hint = cut(hint);
    }

    public Explained(FailureType type, String detail) {
        this(type, detail, type.remedy());
    }

    String safeHint() {
        return hint.equals(type.remedy()) ? hint : withoutSecrets(hint);
    }

    static String cut(String text) {
        return text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS) + "…";
    }

    /** A client may have sent its secret in the wrong place, where an error quotes it. */
    static String withoutSecrets(String text) {
        return printable(PRIVATE.matcher(text).replaceAll("…"));
    }

    /** Findings put commands in backticks, which a client must not be able to forge. */
    static String printable(String text) {
        return text.replaceAll("[\\p{C}`]", " ");
    }
}
