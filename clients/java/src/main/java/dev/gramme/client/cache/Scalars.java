package dev.gramme.client.cache;

import java.io.File;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.UnknownHostException;
import java.nio.charset.Charset;
import java.nio.file.FileSystems;
import java.nio.file.Path;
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
import java.util.BitSet;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The classes of the JDK that an entry holds as text. */
final class Scalars {
    /** Converts the instances of one class. */
    record Scalar(Class<?> type, Function<Object, String> format, Function<String, ?> parse) {}

    /** Their instances are of classes that the JDK keeps to itself. */
    private static final List<Class<?>> ABSTRACT = List.of(ZoneId.class, Charset.class, InetAddress.class);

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
                    of(URL.class, Scalars::url),
                    of(File.class, File::new),
                    of(Path.class, Path::of),
                    of(Charset.class, Charset::forName),
                    of(StringBuilder.class, StringBuilder::new),
                    of(StringBuffer.class, StringBuffer::new),
                    of(AtomicBoolean.class, text -> new AtomicBoolean(Boolean.parseBoolean(text))),
                    of(AtomicInteger.class, text -> new AtomicInteger(Integer.parseInt(text))),
                    of(AtomicLong.class, text -> new AtomicLong(Long.parseLong(text))),
                    of(InetAddress.class, Scalars::address),
                    of(TimeZone.class, TimeZone::getID, TimeZone::getTimeZone),
                    of(GregorianCalendar.class, Scalars::text, Scalars::calendar),
                    of(Pattern.class, pattern -> pattern.flags() + " " + pattern, Scalars::pattern),
                    of(
                            BitSet.class,
                            bits -> HexFormat.of().formatHex(bits.toByteArray()),
                            text -> BitSet.valueOf(HexFormat.of().parseHex(text))),
                    singleton(String.CASE_INSENSITIVE_ORDER),
                    singleton(Collections.reverseOrder()),
                    ofMillis(Date.class, Date::new),
                    ofMillis(java.sql.Date.class, java.sql.Date::new),
                    ofMillis(Time.class, Time::new))
            .collect(Collectors.toMap(scalar -> scalar.type().getName(), scalar -> scalar));

    private Scalars() {}

    static @Nullable Scalar named(String name) {
        return BY_NAME.get(name);
    }

    static @Nullable Scalar of(Object value) {
        if (value instanceof Path path && path.getFileSystem().equals(FileSystems.getDefault())) {
            return named(Path.class.getName());
        }
        if (value instanceof TimeZone zone && zone.equals(TimeZone.getTimeZone(zone.getID()))) {
            return named(TimeZone.class.getName());
        }
        return named(ABSTRACT.stream()
                .filter(type -> type.isInstance(value))
                .findFirst()
                .orElse(value.getClass())
                .getName());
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

    private static Scalar singleton(Object instance) {
        return new Scalar(instance.getClass(), value -> "", text -> instance);
    }

    private static URL url(String text) {
        try {
            return URI.create(text).toURL();
        } catch (MalformedURLException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Reads {@code host/address}, where the host may be empty. */
    private static InetAddress address(String text) {
        String[] parts = text.split("/", 2);
        try {
            InetAddress literal = InetAddress.getByName(parts[1]);
            return parts[0].isEmpty() ? literal : InetAddress.getByAddress(parts[0], literal.getAddress());
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static Pattern pattern(String text) {
        String[] parts = text.split(" ", 2);
        return Pattern.compile(parts[1], Integer.parseInt(parts[0]));
    }

    private static String text(GregorianCalendar time) {
        return time.getTimeInMillis() + " " + time.getFirstDayOfWeek() + ' ' + time.getMinimalDaysInFirstWeek() + ' '
                + time.isLenient() + ' ' + time.getGregorianChange().getTime() + ' '
                + time.getTimeZone().getID();
    }

    private static GregorianCalendar calendar(String text) {
        String[] parts = text.split(" ", 6);
        GregorianCalendar time =
                new GregorianCalendar(TimeZone.getTimeZone(parts[5]), Locale.getDefault(Locale.Category.FORMAT));
        time.setGregorianChange(new Date(Long.parseLong(parts[4])));
        time.setFirstDayOfWeek(Integer.parseInt(parts[1]));
        time.setMinimalDaysInFirstWeek(Integer.parseInt(parts[2]));
        time.setLenient(Boolean.parseBoolean(parts[3]));
        time.setTimeInMillis(Long.parseLong(parts[0]));
        return time;
    }
}
