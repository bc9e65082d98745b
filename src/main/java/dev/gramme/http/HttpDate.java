package dev.gramme.http;

import io.netty.handler.codec.DateFormatter;
import io.netty.util.AsciiString;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.Date;

/**
 * Formats instants for HTTP headers (RFC 9110, section 5.6.7), and sets the {@code Date} header that every answer has
 * (section 6.6.1).
 */
public final class HttpDate {
    private static final int MILLIS_PER_DAY = 86_400_000;

    private record Second(long number, AsciiString text) {}

    /** The current second. It is formatted once a second and not once an answer. */
    private static volatile Second latest = new Second(0, AsciiString.EMPTY_STRING);

    private HttpDate() {}

    public static AsciiString of(long millis) {
        LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(millis, MILLIS_PER_DAY));
        if (date.getYear() > 9999) {
            return new AsciiString(DateFormatter.format(new Date(millis)));
        }
        // Each value that is read needs its date, and a general formatter takes several times as long.
        byte[] text = "Www, DD Mmm YYYY hh:mm:ss GMT".getBytes(StandardCharsets.ISO_8859_1);
        int seconds = Math.floorMod(millis, MILLIS_PER_DAY) / 1_000;
        threeLetters("MonTueWedThuFriSatSun", date.getDayOfWeek().getValue(), text, 0);
        twoDigits(date.getDayOfMonth(), text, 5);
        threeLetters("JanFebMarAprMayJunJulAugSepOctNovDec", date.getMonthValue(), text, 8);
        twoDigits(date.getYear() / 100, text, 12);
        twoDigits(date.getYear() % 100, text, 14);
        twoDigits(seconds / 3_600, text, 17);
        twoDigits(seconds / 60 % 60, text, 20);
        twoDigits(seconds % 60, text, 23);
        return new AsciiString(text, false);
    }

    /** @param number of the name, from 1 */
    private static void threeLetters(String names, int number, byte[] text, int at) {
        for (int i = 0; i < 3; i++) {
            text[at + i] = (byte) names.charAt(3 * (number - 1) + i);
        }
    }

    private static void twoDigits(int number, byte[] text, int at) {
        text[at] = (byte) ('0' + number / 10);
        text[at + 1] = (byte) ('0' + number % 10);
    }

    static AsciiString now() {
        long millis = System.currentTimeMillis();
        Second second = latest;
        if (second.number() != millis / 1_000) {
            second = new Second(millis / 1_000, of(millis));
            latest = second;
        }
        return second.text();
    }

    static void setDate(MultiMap headers) {
        headers.set(HttpHeaders.DATE, now());
    }
}
