package dev.gramme.cli.backup;

import io.quarkus.runtime.annotations.RegisterForReflection;
import io.quarkus.runtime.configuration.DurationConverter;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses an interval or an age. The unit is required, because {@code --keep 7} could mean days or backups. */
@RegisterForReflection
final class TimeSpan implements ITypeConverter<Duration> {
    private static final Duration LONGEST = Duration.ofDays(7_300);

    @Override
    public Duration convert(String text) {
        if (text.matches("[1-9][0-9]{0,8}[smhd]")
                && DurationConverter.parseDuration(text).compareTo(LONGEST) <= 0) {
            return DurationConverter.parseDuration(text);
        }
        throw new TypeConversionException(
                "must be a time of up to 20 years with its unit, such as 30s, 5m, 12h or 7d, not '" + text + "'");
    }
}
