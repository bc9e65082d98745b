package dev.gramme.http.rest;

import dev.gramme.http.HeaderNames;
import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.request.AttemptTimes;
import io.vertx.core.MultiMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the header {@code Gramme-Attempt}, which carries the {@link AttemptTimes} of a write. */
public final class AttemptHeader {
    public static final String NAME = "Gramme-Attempt";

    private static final Pattern TIMES = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\d{1,18})");

    private AttemptHeader() {}

    /**
     * Returns null if there is no such header.
     *
     * @throws dev.gramme.http.problem.ProblemException if it is not valid
     */
    public static @Nullable AttemptTimes of(MultiMap headers) {
        String text = headers.get(HeaderNames.ATTEMPT);
        if (text == null) {
            return null;
        }
        Matcher times = TIMES.matcher(text);
        AttemptTimes attempt = times.matches()
                ? new AttemptTimes(
                        Long.parseLong(times.group(1)), Long.parseLong(times.group(2)), Long.parseLong(times.group(3)))
                : null;
        if (attempt == null || !attempt.isValid() || !headers.contains(IdempotencyKeys.HEADER)) {
            throw ProblemKind.BAD_REQUEST.failed(
                    NAME + " needs an Idempotency-Key, and three ascending times within a minute; it is '" + text + "'",
                    "Send the times of the first attempt, the earliest hedge and the deadline, in milliseconds since 1970 and separated by spaces.");
        }
        return attempt;
    }
}
