package dev.gramme.http.rest;

import dev.gramme.http.Problem;
import dev.gramme.http.ProblemException;
import dev.gramme.http.ProblemKind;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Parses the query parameters of every request for a key: {@code r}, {@code w}, {@code timeout} in milliseconds, and
 * {@code quorum}. {@link ReadParameters} adds those of reads.
 *
 * <p>An unknown parameter is an error. If it were ignored, a mistyped {@code w} would silently make a write less
 * durable than the client wanted.
 */
public final class RequestOptionsParser {
    private RequestOptionsParser() {}

    /**
     * @param query as in the request line, not decoded; null if there is none
     * @param replicas N
     * @param preferred the node to ask first, passed on in the options
     * @throws ProblemException if a parameter is unknown, repeated or out of range
     */
    public static RequestOptions parse(@Nullable String query, int replicas, @Nullable NodeId preferred) {
        if (query == null || query.isEmpty()) {
            return preferred == null
                    ? RequestOptions.DEFAULT
                    : new RequestOptions(0, 0, false, RequestOptions.DEFAULT_TIMEOUT_MILLIS, preferred);
        }
        int r = 0;
        int w = 0;
        int timeout = 0;
        String quorum = null;
        for (String parameter : query.split("&", -1)) {
            int equals = parameter.indexOf('=');
            String name = equals < 0 ? parameter : parameter.substring(0, equals);
            String value = equals < 0 ? "" : parameter.substring(equals + 1);
            switch (name) {
                case "r" -> r = refuseRepeated(r == 0, name, number(name, value, 1, replicas));
                case "w" -> w = refuseRepeated(w == 0, name, number(name, value, 1, replicas));
                case "timeout" ->
                    timeout = refuseRepeated(
                            timeout == 0, name, number(name, value, 1, RequestOptions.MAX_TIMEOUT_MILLIS));
                case "quorum" -> quorum = refuseRepeated(quorum == null, name, value);
                case "" -> {}
                default ->
                    throw invalid("unknown parameter '" + name + "'; the parameters are r, w, timeout and quorum");
            }
        }
        return new RequestOptions(
                r, w, isStrict(quorum), timeout == 0 ? RequestOptions.DEFAULT_TIMEOUT_MILLIS : timeout, preferred);
    }

    private static boolean isStrict(@Nullable String quorum) {
        if (quorum == null || quorum.equals("sloppy")) {
            return false;
        }
        if (!quorum.equals("strict")) {
            throw invalid("quorum must be strict or sloppy, not '" + quorum + "'");
        }
        return true;
    }

    /**
     * Parses a whole number in decimal digits.
     *
     * @throws ProblemException if it is not from {@code min} to {@code max}
     */
    public static int number(String name, String text, int min, int max) {
        long value = text.isEmpty() || text.length() > 9 ? -1 : 0;
        for (int i = 0; i < text.length() && value >= 0; i++) {
            int digit = text.charAt(i) - '0';
            value = digit < 0 || digit > 9 ? -1 : value * 10 + digit;
        }
        if (value < min || value > max) {
            throw invalid(name + " must be a number from " + min + " to " + max + ", not '" + text + "'");
        }
        return (int) value;
    }

    static <T> T refuseRepeated(boolean first, String name, T value) {
        if (!first) {
            throw invalid("the parameter " + name + " is given twice");
        }
        return value;
    }

    static ProblemException invalid(String detail) {
        return Problem.of(ProblemKind.BAD_PARAMETER, detail).toException();
    }
}
