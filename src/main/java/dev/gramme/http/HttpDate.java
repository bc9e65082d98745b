package dev.gramme.http;

import io.netty.handler.codec.DateFormatter;
import io.netty.util.AsciiString;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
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
        return DateFormatter.format(new Date(millis));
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
