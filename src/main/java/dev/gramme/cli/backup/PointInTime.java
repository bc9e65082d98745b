package dev.gramme.cli.backup;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the time in {@code gramme restore --at}, and prints the times of backups in a form that it accepts. */
final class PointInTime {
    private static final Pattern FORM = Pattern.compile("([0-9]{4}-[0-9]{2}-[0-9]{2})(?:[ T]([0-9:.]+))? ?(.*)");

    private PointInTime() {}

    /**
     * Of a local time that occurs twice or never because the clocks change, this takes the earlier meaning.
     *
     * @param local the zone of a text without one
     * @throws DateTimeException if the text is no time
     */
    static ZonedDateTime parse(String text, ZoneId local) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            throw new DateTimeException(text);
        }
        LocalDateTime time =
                LocalDateTime.parse(parts.group(1) + "T" + Objects.requireNonNullElse(parts.group(2), "00:00"));
        ZonedDateTime zoned = time.atZone(parts.group(3).isEmpty() ? local : ZoneId.of(parts.group(3)));
        return zoned.minus(Duration.between(time, zoned.toLocalDateTime()));
    }

    /** Rounds up to a second, so that a backup's printed end selects that backup. */
    static String format(Instant time, ZoneId zone) {
        return DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss ", Locale.ROOT)
                        .format(time.plusNanos(999_999_999).atZone(zone))
                + (zone.equals(ZoneOffset.UTC) ? "UTC" : zone.getId());
    }
}
