package dev.gramme.tools.rest;

import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;

/** A node has answered with an error. */
public final class ErrorStatusException extends RestClient.RequestFailedException {
    private static final int TOO_MANY_REQUESTS = 429;

    private final int status;
    private final long retryAfterMillis;

    public ErrorStatusException(HttpResponse<byte[]> response) {
        this(response.statusCode(), response.headers(), response.body());
    }

    public ErrorStatusException(int status, HttpHeaders headers, byte[] body) {
        super(ProblemText.describe(status, headers, body), false);
        this.status = status;
        // A proxy may send a date instead of seconds.
        String seconds = headers.firstValue("Retry-After").orElse("");
        this.retryAfterMillis = isRateLimit() && seconds.matches("[0-9]{1,3}") ? 1_000 * Long.parseLong(seconds) : 0;
    }

    public int status() {
        return status;
    }

    public boolean isRateLimit() {
        return status == TOO_MANY_REQUESTS;
    }

    long retryAfterMillis() {
        return retryAfterMillis;
    }

    /** Whether a later attempt may succeed. */
    public static boolean mayPass(int status) {
        return status >= 500 || status == 408 || status == TOO_MANY_REQUESTS;
    }
}
