package dev.gramme.tools.input;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Watches the sort keys of an import for numbers or times whose byte order is not their natural order, such as
 * {@code 9} and {@code 10}, or {@code 31/12/2025}. The import prints the warning, which suggests {@code --sort-as}.
 */
public final class SortKeyOrder {
    private static final String KEEP = "; to keep them as they are, with --sort-as text";
    private static final String NUMBERS = "the sort keys are numbers with signs or of different widths. They are"
            + " compared as bytes, so 10 comes before 9, and -1 before -5. To order them by value, import with"
            + " --sort-as number" + KEEP;
    private static final String DATES = "the sort keys are dates or times in a form that does not sort by time, because"
            + " they are compared as bytes. Write them as 2025-12-31 or 2025-12-31T09:05, and import with --sort-as"
            + " time" + KEEP;
    private static final String TIMES = "the sort keys are times with different offsets or formats. They are compared"
            + " as bytes, not by time. To convert them to UTC, import with --sort-as time" + KEEP;

    /** An exponent needs a sign or a point before it, because 12e4 may as well be a hexadecimal id. */
    private static final Pattern NUMBER = Pattern.compile(
            "(?<sign>[-+])?(?=\\.?\\d)(?<whole>\\d*+)(?<exponent>\\.\\d++[eE][-+]?\\d+|[eE][-+]\\d+)?[.,\\d]*+");

    private static final Pattern TIME = Pattern.compile(
            "\\d{4}-\\d\\d-\\d\\d(?<separator>[T ])(?<clock>\\d\\d:[\\d:.,]++) ?(?<offset>Z|UTC|[-+][\\d:]+)?",
            Pattern.CASE_INSENSITIVE);

    private static final String MONTH = "(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]{0,6}\\.?";

    /** The beginning of a date with the year last, the name of a month, a field without its zero, or AM and PM. */
    private static final Pattern UNSORTED_DATE = Pattern.compile(
            String.join(
                    "|",
                    "\\d\\d?([-./])\\d\\d?\\1(?:\\d\\d){1,2}\\b",
                    "\\d\\d?/\\d{4}$",
                    "(?:[a-z]{3,9},? )?(?:\\d\\d?\\.?[- ]" + MONTH + "[- ]|" + MONTH + " \\d\\d?,? )\\d\\d",
                    "\\d{4}([-./])(?:\\d\\2\\d|\\d\\d\\2\\d\\b)",
                    "(?:[-./\\d]{10} )?(?:\\d:\\d\\d\\b|\\d\\d:[\\d:]+ ?[ap]m)"),
            Pattern.CASE_INSENSITIVE);

    private static final Pattern SORTED_DATE = Pattern.compile("\\d{4}([-./])\\d\\d\\1\\d\\d|\\d\\d:\\d\\d");
    private static final int MIN_SAMPLE = 1_000;

    /** The digits before the point of the first number; negative until there is one. */
    private int firstWidth = -1;

    private @Nullable String firstTimeFormat;

    private long keys;
    private long numbers;
    private long times;
    private boolean areNumbersUnordered;
    private @Nullable String timeWarning;

    /**
     * Returns a warning about the kind that most sort keys have, or null. A few numbers or dates among titles get none.
     *
     * @param isComplete whether the input has ended. Until then, a short beginning is not judged
     */
    public @Nullable String warning(boolean isComplete) {
        if (!isComplete && keys < MIN_SAMPLE) {
            return null;
        }
        if (2 * numbers > keys) {
            return areNumbersUnordered ? NUMBERS : null;
        }
        return 2 * times > keys ? timeWarning : null;
    }

    public void add(byte[] sort) {
        String text = new String(sort, StandardCharsets.ISO_8859_1);
        Matcher number = NUMBER.matcher(text);
        keys++;
        if (UNSORTED_DATE.matcher(text).lookingAt()) {
            times++;
            timeWarning = DATES;
        } else if (SORTED_DATE.matcher(text).lookingAt()) {
            times++;
            if (timeWarning == null && hasOtherFormat(TIME.matcher(text))) {
                timeWarning = TIMES;
            }
        } else if (number.matches()) {
            numbers++;
            int width = number.group("whole").length();
            firstWidth = firstWidth < 0 ? width : firstWidth;
            areNumbersUnordered |=
                    number.group("sign") != null || number.group("exponent") != null || width != firstWidth;
        }
    }

    private boolean hasOtherFormat(Matcher time) {
        if (!time.matches()) {
            return false;
        }
        // Before an offset, the precision matters too: 12:00:00.5Z sorts before 12:00:00Z.
        String offset = time.group("offset");
        String format = time.group("separator")
                + (offset == null ? "" : time.group("clock").length() + offset);
        firstTimeFormat = Objects.requireNonNullElse(firstTimeFormat, format);
        return !format.equals(firstTimeFormat);
    }
}
