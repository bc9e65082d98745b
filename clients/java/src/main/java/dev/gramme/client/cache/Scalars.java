package dev.gramme.client.cache;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Base64;
import java.util.Currency;
import java.util.Date;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The classes of the JDK that an entry holds as text. */
final class Scalars {
    /** Converts the instances of one class. */
    record Scalar(Class<?> type, Function<Object, String> format, Function<String, ?> parse) {}

    private static final Map<String, Scalar> BY_NAME = Stream.of(
                    of(Byte.class, Byte::valueOf),
                    of(Short.class, Short::valueOf),
                    of(Long.class, Long::valueOf),
                    of(Float.class, Float::valueOf),
                    of(Double.class, Double::valueOf),
                    of(BigInteger.class, BigInteger::new),
                    of(BigDecimal.class, BigDecimal::new),
                    of(Instant.class, Instant::parse),
                    of(LocalDate.class, LocalDate::parse),
                    of(LocalTime.class, LocalTime::parse),
                    of(LocalDateTime.class, LocalDateTime::parse),
                    of(OffsetTime.class, OffsetTime::parse),
                    of(OffsetDateTime.class, OffsetDateTime::parse),
                    of(ZonedDateTime.class, ZonedDateTime::parse),
                    of(Year.class, Year::parse),
                    of(YearMonth.class, YearMonth::parse),
                    of(MonthDay.class, MonthDay::parse),
                    of(Duration.class, Duration::parse),
                    of(Period.class, Period::parse),
                    of(ZoneId.class, ZoneId::of),
                    of(UUID.class, UUID::fromString),
                    of(URI.class, URI::create),
                    of(Currency.class, Currency::getInstance),
                    of(Character.class, text -> text.charAt(0)),
                    of(Locale.class, Locale::toLanguageTag, Locale::forLanguageTag),
                    of(byte[].class, Base64.getEncoder()::encodeToString, Base64.getDecoder()::decode),
                    of(
                            Timestamp.class,
                            time -> time.toInstant().toString(),
                            text -> Timestamp.from(Instant.parse(text))),
                    ofMillis(Date.class, Date::new),
                    ofMillis(java.sql.Date.class, java.sql.Date::new),
                    ofMillis(Time.class, Time::new))
            .collect(Collectors.toMap(scalar -> scalar.type().getName(), scalar -> scalar));

    private Scalars() {}

    static @Nullable Scalar named(String name) {
        return BY_NAME.get(name);
    }

    static @Nullable Scalar of(Object value) {
        return named((value instanceof ZoneId ? ZoneId.class : value.getClass()).getName());
    }

    private static <T> Scalar of(Class<T> type, Function<String, T> parse) {
        return of(type, Object::toString, parse);
    }

    private static <T> Scalar of(Class<T> type, Function<T, String> format, Function<String, T> parse) {
        return new Scalar(type, value -> format.apply(type.cast(value)), parse);
    }

    private static <T extends Date> Scalar ofMillis(Class<T> type, LongFunction<T> create) {
        return of(type, date -> Long.toString(date.getTime()), text -> create.apply(Long.parseLong(text)));
    }
}
