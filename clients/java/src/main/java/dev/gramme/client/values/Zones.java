package dev.gramme.client.values;

import java.io.IOException;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;

/**
 * A {@link ZonedDateTime} is stored with its zone in brackets, as in RFC 9557. Jackson's own feature for that would
 * also override the formats that the application has chosen.
 */
public final class Zones {
    private static final String SAMPLE = "2001-01-01T09:00:00+01:00";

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
}
