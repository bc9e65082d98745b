package dev.gramme.cli;

import dev.gramme.model.text.Printable;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The values of {@code --sort-as}, which convert numbers and times into sort keys. Nodes compare the sort keys of a
 * key's records as bytes, so {@code 10} would come before {@code 9}. After the conversion, byte order is the natural
 * order. Imports convert the sort keys of their input, and other commands those in their flags ({@link SortAsFlag}).
 */
public enum SortAs {
    /** As it is. */
    TEXT,
    /**
     * Padded with zeros to 20 digits before the point, so every 64-bit number fits. A negative number is written as
     * {@code 0-} and its sum with 10^20.
     */
    NUMBER,
    /** In UTC with milliseconds, such as {@code 2026-01-31T12:00:00.000Z}. */
    TIME,
    /** The same as {@link #TIME}, but digits are always Unix time, even if they also spell a date. */
    EPOCH;

    public static final String HELP = "How to encode sort keys, which are compared as bytes. text: unchanged (the"
            + " default). number: such as 42, -7 or 9.5, in numeric order. time: a date or a time, in UTC with"
            + " milliseconds, such as 2026-01-31T12:00:00.000Z. A time without an offset is UTC. epoch: like time, but"
            + " ten digits are always Unix time.";

    private static final int DIGITS = 20;
    private static final BigDecimal NUMBER_LIMIT = BigDecimal.TEN.pow(DIGITS);
    private static final Pattern DECIMAL =
            Pattern.compile("[-+]?(?:\\d{1,200}(?:\\.\\d{1,200})?|\\.\\d{1,200})(?:[eE][-+]?\\d{1,3})?");

    /** Sorts before all other numbers. A minus sign alone would too, but the key would then be read as a number. */
    private static final String NEGATIVE = "0-";

    private static final Pattern NEGATIVE_KEY = Pattern.compile(NEGATIVE + "\\d{" + DIGITS + "}(?:\\.\\d*[1-9])?");
    private static final Pattern SINCE_1970 = Pattern.compile("[0-9]{10}([0-9]{3})?");

    private static final String MONTH_TO_HOUR = "(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\\d|3[01])(?:[01]\\d|2[0-3])";
    /** Ten digits that also read as yyyyMMddHH or yyMMddHHmm. As Unix time, they all lie in 2030 or later. */
    private static final Pattern COMPACT_DATE =
            Pattern.compile("(?:19|20)\\d\\d" + MONTH_TO_HOUR + "|[2-9]\\d" + MONTH_TO_HOUR + "[0-5]\\d");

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
            case TIME -> time(unambiguous(text));
            case EPOCH -> time(text);
        };
    }

    /** Whether the conversion loses precision, because the text is a time with fractions of a millisecond. */
    public boolean cuts(String text) {
        return (this == TIME || this == EPOCH)
                && !instant(text).equals(instant(text).truncatedTo(ChronoUnit.MILLIS));
    }

    private static String number(String text) {
        String digits = text.strip();
        if (NEGATIVE_KEY.matcher(digits).matches()) {
            return digits;
        }
        BigDecimal number = DECIMAL.matcher(digits).matches() ? new BigDecimal(digits) : null;
        if (number == null || number.abs().compareTo(NUMBER_LIMIT) >= 0) {
            throw invalid(
                    text,
                    "is not a whole number or a decimal fraction with at most " + DIGITS + " digits before the point."
                            + " Write it as 42, -7 or 9.5, without separators or units");
        }
        return number.signum() < 0 ? NEGATIVE + padded(NUMBER_LIMIT.add(number)) : padded(number);
    }

    private static String padded(BigDecimal number) {
        String plain = number.stripTrailingZeros().toPlainString();
        int point = plain.indexOf('.');
        return "0".repeat(DIGITS - (point < 0 ? plain.length() : point)) + plain;
    }

    private static String unambiguous(String text) {
        if (COMPACT_DATE.matcher(text.strip()).matches()) {
            throw invalid(
                    text,
                    "is ambiguous: it may be a date, or Unix time (" + time(text) + "). Write a date as"
                            + " 2026-01-31T12:00; for Unix time, use --sort-as epoch");
        }
        return text;
    }

    private static String time(String text) {
        String time = MILLISECONDS.format(instant(text));
        // Other years have a sign.
        if (!Character.isDigit(time.charAt(0))) {
            throw invalid(text, "is not within the years 0000 to 9999 in UTC");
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
