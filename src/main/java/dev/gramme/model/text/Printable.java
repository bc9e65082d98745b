package dev.gramme.model.text;

import java.util.HexFormat;

/**
 * Makes text from outside safe for terminals, which would carry out control characters as commands, and for logs, in
 * which a line end would begin an entry of its own.
 */
public final class Printable {
    private Printable() {}

    /**
     * Returns the text with a visible escape in place of each control character: {@code \n}, {@code \t}, or
     * {@code \}{@code u} and four hexadecimal digits. Characters that change the direction or the order of the text
     * count too.
     */
    public static String of(String text) {
        StringBuilder printable = null;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isControl(c) && printable == null) {
                printable = new StringBuilder(text.length() + 16).append(text, 0, i);
            }
            if (printable != null) {
                append(printable, c);
            }
        }
        return printable == null ? text : printable.toString();
    }

    private static void append(StringBuilder printable, char c) {
        if (!isControl(c)) {
            printable.append(c);
        } else if (c == '\n' || c == '\t' || c == '\r') {
            printable.append('\\').append(c == '\n' ? 'n' : c == '\t' ? 't' : 'r');
        } else {
            printable.append("\\u").append(HexFormat.of().toHexDigits(c));
        }
    }

    private static boolean isControl(char c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
            default -> false;
        };
    }
}
