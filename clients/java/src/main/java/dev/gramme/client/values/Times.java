package dev.gramme.client.values;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.TemporalAccessor;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The classes that stand for an instant, and the spelling in which the clients of all languages make it sort. */
public final class Times {
    private static final List<Class<?>> TYPES =
            List.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class, Date.class, Calendar.class);
    private static final DateTimeFormatter SORTABLE =
            new DateTimeFormatterBuilder().appendInstant(9).toFormatter(Locale.ROOT);
    private static final Pattern IS_SORTABLE = Pattern.compile("[\\d-]{10}T[\\d:]{8}\\.\\d{9}Z");
    private static final Pattern HAS_OFFSET =
            Pattern.compile("\"?[+-]?\\d{4,}-\\d\\d-\\d\\d[T ]\\d\\d:[\\d:.]+[Z+-].*");

    private Times() {}

    public static boolean isTime(@Nullable Object value) {
        return value != null && isTimeClass(value.getClass());
    }

    /** Two of JDBC's subclasses of Date are not instants. */
    public static boolean isTimeClass(Class<?> type) {
        return TYPES.stream().anyMatch(each -> each.isAssignableFrom(type))
                && !List.of("java.sql.Date", "java.sql.Time").contains(type.getName());
    }

    /** Whether a text or a JSON string is a time that a node can read. */
    public static boolean hasOffset(String text) {
        return HAS_OFFSET.matcher(text).matches();
    }

    public static boolean isSortable(String text) {
        return IS_SORTABLE.matcher(text).matches();
    }

    /** Whether the application has chosen how a field is written. */
    public static boolean isChosen(JsonFormat.Value format) {
        return format.hasPattern() || format.getShape().isNumeric();
    }

    /** Returns a time in UTC with nine decimals. */
    public static String sortable(Object time) {
        String text = SORTABLE.format(instantOf(time));
        if (!isSortable(text)) {
            throw new IllegalArgumentException(text + " would not sort. Use a year from 0 to 9999");
        }
        return text;
    }

    static Instant instantOf(Object time) {
        if (time instanceof Date date) {
            return date.toInstant();
        }
        return time instanceof Calendar calendar ? calendar.toInstant() : Instant.from((TemporalAccessor) time);
    }
}
