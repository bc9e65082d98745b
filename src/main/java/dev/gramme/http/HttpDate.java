package dev.gramme.http;

import io.netty.handler.codec.DateFormatter;
import io.netty.util.AsciiString;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Date;

/**
 * Formats instants for HTTP headers (RFC 9110, section 5.6.7), and sets the {@code Date} header that every answer has
 * (section 6.6.1).
 */
public final class HttpDate {
    private record Second(long number, AsciiString text) {}

    /** The current second. It is formatted once a second and not once an answer. */
    private static volatile Second latest = new Second(0, AsciiString.EMPTY_STRING);

    private HttpDate() {}

    public static String of(long millis) {
        LocalDateTime time = LocalDateTime.ofEpochSecond(Math.floorDiv(millis, 1_000), 0, ZoneOffset.UTC);
        if (time.getYear() > 9999) {
            return DateFormatter.format(new Date(millis));
        }
        // Each value that is read needs its date, and a general formatter takes several times as long.
        char[] text = "Www, DD Mmm YYYY hh:mm:ss GMT".toCharArray();
        int day = 3 * (time.getDayOfWeek().getValue() - 1);
        int month = 3 * (time.getMonthValue() - 1);
        "MonTueWedThuFriSatSun".getChars(day, day + 3, text, 0);
        "JanFebMarAprMayJunJulAugSepOctNovDec".getChars(month, month + 3, text, 8);
        twoDigits(time.getDayOfMonth(), text, 5);
        twoDigits(time.getYear() / 100, text, 12);
        twoDigits(time.getYear() % 100, text, 14);
        twoDigits(time.getHour(), text, 17);
        twoDigits(time.getMinute(), text, 20);
        twoDigits(time.getSecond(), text, 23);
        return new String(text);
    }

    private static void twoDigits(int number, char[] text, int at) {
        text[at] = (char) ('0' + number / 10);
        text[at + 1] = (char) ('0' + number % 10);
    }

    static AsciiString now() {
        long millis = System.currentTimeMillis();
        Second second = latest;
        if (second.number() != millis / 1_000) {
            second = new Second(millis / 1_000, new AsciiString(of(millis)));
            latest = second;
        }
        return second.text();
    }

    static void setDate(MultiMap headers) {
        headers.set(HttpHeaders.DATE, now());
    }
}
