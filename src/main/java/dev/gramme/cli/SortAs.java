package dev.gramme.cli;

import dev.gramme.model.text.Printable;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes numbers and times as sort keys, so that the order of their bytes is their natural order. */
public enum SortAs {
    /** As it is. */
    TEXT,
    /** A whole number from 0, with zeros before it up to 20 digits. Every unsigned 64-bit number fits. */
    NUMBER,
    /** In UTC with milliseconds, such as {@code 2026-01-31T12:00:00.000Z}. */
    TIME;

    /** The help of {@code --sort-as}. */
    public static final String HELP = "How to write sort keys, which are compared as bytes. text: as they are (the"
            + " default). number: a whole number from 0, padded with zeros to 20 digits. time: a date or a time, in UTC"
            + " with milliseconds, such as 2026-01-31T12:00:00.000Z. A time without an offset is UTC.";

    private static final int DIGITS = 20;
    private static final Pattern WHOLE_NUMBER = Pattern.compile("\\+?0*([0-9]{1," + DIGITS + "})");
    private static final Pattern SINCE_1970 = Pattern.compile("[0-9]{10}([0-9]{3})?");

    /** ISO 8601 from the year on, as far as it goes. Databases write a space in place of the T. */
    private static final Pattern ISO = Pattern.compile(
            "(?<year>\\d{4})(?:-(?<month>\\d\\d)(?:-(?<day>\\d\\d)"
                    + "(?:[T ](?<hour>\\d\\d):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?"
                    + " ?(?:Z|UTC|(?<offset>[+-]\\d\\d(?::?\\d\\d)?))?)?)?)?",
            Pattern.CASE_INSENSITIVE);

    private static final DateTimeFormatter MILLISECONDS = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /**
     * Returns the sort key. Converting it again changes nothing.
     *
     * @throws IllegalArgumentException if the text is not of this kind; the message begins with the text
     */
    public String convert(String text) {
        return switch (this) {
            case TEXT -> text;
            case NUMBER -> number(text);
            case TIME -> time(text);
        };
    }

    /** Whether the sort key lacks digits of a text that can be converted. */
    public boolean cuts(String text) {
        return this == TIME && !instant(text).equals(instant(text).truncatedTo(ChronoUnit.MILLIS));
    }

    private static String number(String text) {
        Matcher number = WHOLE_NUMBER.matcher(text.strip());
        if (!number.matches()) {
            throw invalid(
                    text,
                    "is not a whole number from 0 with at most " + DIGITS + " digits. Write a fraction in a smaller"
                            + " unit, such as cents, and add a constant to numbers that can be negative");
        }
        return "0".repeat(DIGITS - number.group(1).length()) + number.group(1);
    }

    private static String time(String text) {
        String time = MILLISECONDS.format(instant(text));
        // Other years have a sign.
        if (!Character.isDigit(time.charAt(0))) {
            throw invalid(text, "is not within the years 0000 to 9999 in UTC. Choose a time that is");
        }
        return time;
    }

    private static Instant instant(String text) {
        Matcher count = SINCE_1970.matcher(text.strip());
        if (count.matches()) {
            long time = Long.parseLong(count.group());
            return count.group(1) == null ? Instant.ofEpochSecond(time) : Instant.ofEpochMilli(time);
        }
        Matcher iso = ISO.matcher(text.strip());
        if (!iso.matches()) {
            throw invalid(
                    text,
                    "is not a time. Write it as 2026-01-31, 2026-01-31T12:00:00Z or 2026-01-31T13:00+01:00, or as"
                            + " seconds (10 digits) or milliseconds (13 digits) since 1970");
        }
        String fraction = iso.group("fraction");
        String offset = iso.group("offset");
        try {
            return LocalDateTime.of(
                            field(iso, "year", 0),
                            field(iso, "month", 1),
                            field(iso, "day", 1),
                            field(iso, "hour", 0),
                            field(iso, "minute", 0),
                            field(iso, "second", 0),
                            fraction == null ? 0 : Integer.parseInt(fraction + "0".repeat(9 - fraction.length())))
                    .toInstant(offset == null ? ZoneOffset.UTC : ZoneOffset.of(offset));
        } catch (DateTimeException e) {
            throw invalid(text, "is not a time that exists (" + e.getMessage() + "). Write year, month and day");
        }
    }

    private static int field(Matcher iso, String name, int absent) {
        String digits = iso.group(name);
        return digits == null ? absent : Integer.parseInt(digits);
    }

    private static IllegalArgumentException invalid(String text, String why) {
        return new IllegalArgumentException("'" + Printable.of(text) + "' " + why);
    }
}
