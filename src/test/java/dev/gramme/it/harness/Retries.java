package dev.gramme.it.harness;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Decides when an ordinary client would retry a request at the next node: the connection was refused or closed, no
 * response came in time, or the status is 503 or 504. An indeterminate write is a 503 too, and is retried with its
 * idempotency key.
 */
public final class Retries {
    /** The most attempts for one request. */
    public static final int MAX_ATTEMPTS = 40;

    private static final int FIRST_PAUSE_MILLIS = 1;
    private static final int MAX_PAUSE_MILLIS = 500;

    private Retries() {}

    /** Returns the reason to retry, or an empty string if the response is final. */
    public static String reason(HttpResponse<String> response) {
        return switch (response.statusCode()) {
            case 503, 504 -> response.statusCode() + " " + problem(response.body());
            default -> "";
        };
    }

    /** Returns the last part of the problem's type, and its detail without names and numbers. */
    private static String problem(String body) {
        int at = body.indexOf("urn:gramme:problem:");
        if (at < 0) {
            return "of an unknown kind";
        }
        String detail = Values.json(body).path("detail").asText();
        return body.substring(at + 19, body.indexOf('"', at)) + " (" + detail.replaceAll("\\bn?[0-9]+\\b", "_") + ")";
    }

    public static String reason(IOException failure) {
        if (failure instanceof HttpTimeoutException) {
            return "no answer";
        }
        return failure instanceof ConnectException ? "connection refused" : "connection closed";
    }

    /** Returns the first response that is final, or the last one if none is. */
    public static HttpResponse<String> untilAnswered(Supplier<HttpResponse<String>> request) {
        for (int attempt = 1; ; attempt++) {
            HttpResponse<String> response = request.get();
            if (reason(response).isEmpty() || attempt == MAX_ATTEMPTS) {
                return response;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis(attempt)));
        }
    }

    /** Returns the pause before a retry. It begins at one millisecond and doubles. */
    public static long pauseMillis(int attempt) {
        return Math.min(MAX_PAUSE_MILLIS, (long) FIRST_PAUSE_MILLIS << Math.min(attempt - 1, 10));
    }
}
