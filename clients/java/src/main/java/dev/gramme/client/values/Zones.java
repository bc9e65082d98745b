package dev.gramme.client.values;

import java.io.IOException;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.Temporal;
import java.util.regex.Pattern;

/**
 * A {@link ZonedDateTime} is stored with its zone in brackets, as in RFC 9557. Jackson's own feature for that would
 * also override the formats that the application has chosen.
 */
public final class Zones {
    private static final String SAMPLE = "2001-01-01T09:00:00+01:00";
    private static final Pattern TIME =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT[\\d:.]+(?:Z|[+-][\\d:]+))(\\[[\\w/+:-]+])?");

    private Zones() {}

    /** Writes a value as JSON. */
    public interface Writer {
        String write(Object value) throws IOException;
    }

    /** Whether a mapper uses Jackson's standard form, which has only the offset. */
    public static boolean areDroppedBy(Writer mapper) {
        try {
            return mapper.write(ZonedDateTime.parse(SAMPLE + "[Europe/Rome]")).equals('"' + SAMPLE + '"');
        } catch (IOException noModuleForTimes) {
            return false;
        }
    }

    /** Returns the text of an operand without its zone, as clients before 0.6 stored it. */
    public static String strip(Object operand, String text) {
        return operand instanceof ZonedDateTime time && text.equals(DateTimeFormatter.ISO_ZONED_DATE_TIME.format(time))
                ? DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time)
                : text;
    }

    /** Removes the zone from each time in a text. */
    public static String strip(String text) {
        return TIME.matcher(text).replaceAll("$1");
    }

    /** Converts each time in a text to UTC. */
    public static String inUtc(String text) {
        return TIME.matcher(text).replaceAll(time -> {
            try {
                return OffsetDateTime.parse(time.group(1)).toInstant().toString();
            } catch (DateTimeParseException noTime) {
                return time.group();
            }
        });
    }

    public static boolean hasTime(String text) {
        return TIME.matcher(text).find();
    }

    /** Returns the text of an operand with its own offset and zone, as client 0.6 stored it with any mapper. */
    public static String restore(Object operand, String text) {
        return (operand instanceof ZonedDateTime || operand instanceof OffsetDateTime)
                        && TIME.matcher(text).matches()
                ? DateTimeFormatter.ISO_ZONED_DATE_TIME.format((Temporal) operand)
                : text;
    }
}
