package dev.gramme.http.problem;

import dev.gramme.model.request.Failure;
import dev.gramme.runtime.failures.Explained;
import dev.gramme.runtime.failures.FailureType;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An error that a client sees, with the fields of RFC 9457.
 *
 * @param detail what happened, and to what
 * @param hint what the user can do
 * @param outcome {@link #FAILED} or {@link #INDETERMINATE} for a write; null if the request never reached the store
 * @param headers more headers for the answer, such as {@code Retry-After}
 * @param failure the failure of the store that this problem reports, if any. It is not sent to the client
 */
public record Problem(
        ProblemKind kind,
        String detail,
        String hint,
        @Nullable String outcome,
        Map<String, String> headers,
        @Nullable Failure failure) {
    public static final String FAILED = "failed";
    public static final String INDETERMINATE = "indeterminate";

    public static Problem of(ProblemKind kind, String detail) {
        return new Problem(kind, detail, kind.hint(), null, Map.of(), null);
    }

    public Problem withHint(String newHint) {
        return new Problem(kind, detail, newHint, outcome, headers, failure);
    }

    public Problem withOutcome(String newOutcome) {
        return new Problem(kind, detail, hint, newOutcome, headers, failure);
    }

    public Problem withHeader(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return new Problem(kind, detail, hint, outcome, more, failure);
    }

    /** An exception that ends the request with this problem. */
    public ProblemException toException() {
        return new ProblemException(this);
    }

    /** Returns this problem for the doctor; null if it is an expected answer. */
    public @Nullable Explained explained() {
        if (kind.isExpected()) {
            return null;
        }
        FailureType type = new FailureType(kind.title(), kind.remedy(), kind.status() < 500);
        return new Explained(type, detail, hint.equals(kind.hint()) ? kind.remedy() : hint);
    }
}
