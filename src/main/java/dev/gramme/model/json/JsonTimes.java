package dev.gramme.model.json;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the forms in which clients store an instant. The result is exact, in seconds since 1970. */
public final class JsonTimes {
    /** RFC 3339 and its common variants. A zone in brackets is ignored, so nodes need not agree on its rules. */
    private static final Pattern TEXT = Pattern.compile("(?<date>[+-]?\\d{4,10}-\\d\\d-\\d\\d)[Tt ]"
            + "(?<minute>\\d\\d:\\d\\d)(?:(?<second>:\\d\\d)(?<fraction>\\.\\d{1,30})?)?"
            + "(?<offset>[Zz]|[+-][\\d:]{2,8})(?:\\[.*])?");

    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,20}(\\.\\d{1,30})?([eE][+-]?\\d{1,2})?");

    /** As seconds, this is in the year 5138, and as milliseconds in 1973. */
    private static final BigDecimal LEAST_MILLIS = BigDecimal.TEN.pow(11);

    /** 9999-12-31 in any time zone, which stands for "never". As milliseconds, these are three minutes in 1978. */
    private static final BigDecimal NEVER_FROM = BigDecimal.valueOf(253_402_164_000L);

    private static final BigDecimal NEVER_UNTIL = BigDecimal.valueOf(253_402_344_000L);

    private JsonTimes() {}

    /** Returns null unless the text is a date and time with an offset. */
    public static @Nullable BigDecimal ofText(String text) {
        Matcher time = TEXT.matcher(text);
        if (!time.matches()) {
            return null;
        }
        try {
            String second = Objects.requireNonNullElse(time.group("second"), ":00");
            Instant local = Instant.parse(time.group("date") + 'T' + time.group("minute") + second + 'Z');
            ZoneOffset offset = ZoneOffset.of(time.group("offset").toUpperCase(Locale.ROOT));
            return BigDecimal.valueOf(local.getEpochSecond() - offset.getTotalSeconds())
                    .add(new BigDecimal(Objects.requireNonNullElse(time.group("fraction"), "0")));
        } catch (DateTimeException noSuchTime) {
            return null;
        }
    }

    /** Reads a timestamp as Jackson writes it: seconds for an Instant, and milliseconds for a Date. Otherwise null. */
    public static @Nullable BigDecimal ofNumber(String json) {
        if (!NUMBER.matcher(json).matches()) {
            return null;
        }
        BigDecimal number = new BigDecimal(json);
        if (isSeconds(number)) {
            return number;
        }
        BigDecimal seconds = number.movePointLeft(3);
        return isSeconds(seconds) ? seconds : null;
    }

    private static boolean isSeconds(BigDecimal number) {
        return number.abs().compareTo(LEAST_MILLIS) < 0
                || (number.compareTo(NEVER_FROM) >= 0 && number.compareTo(NEVER_UNTIL) <= 0);
    }
}
