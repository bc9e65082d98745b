package dev.gramme.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.client.transport.Answer;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The condition of a write does not hold. Nothing was written, and nothing will be. */
public final class ConditionFailedException extends GrammeException {
    private static final long serialVersionUID = 1L;

    private final Failure[] failures;

    /**
     * An operation that has refused its transaction.
     *
     * @param index of the operation in the transaction, from 0
     * @param sort the sort key of a record; empty for other values
     */
    public record Failure(int index, String bucket, String key, String sort, String reason) implements Serializable {
        @Override
        public String toString() {
            return bucket + '/' + key + (sort.isEmpty() ? "" : '/' + sort) + ": " + reason;
        }
    }

    ConditionFailedException(String message, String type, List<Failure> failures) {
        super(message, type, null);
        this.failures = failures.toArray(Failure[]::new);
    }

    static ConditionFailedException of(String url, Answer refusal, UnaryOperator<String> redact) {
        List<Failure> failures = new ArrayList<>();
        JsonNode operations = refusal.fields().path("problem").path("operations");
        for (int i = 0; i < operations.size(); i++) {
            JsonNode each = operations.path(i);
            if (each.has("problem")) {
                failures.add(new Failure(
                        i,
                        each.path("bucket").asText(),
                        each.path("key").asText(),
                        each.path("sort").asText(),
                        each.path("problem").path("detail").asText()));
            }
        }
        String reason = failures.isEmpty()
                ? refusal.describe()
                : refusal.problem("title")
                        + ':'
                        + failures.stream().map(each -> "\n  " + each).collect(Collectors.joining());
        return new ConditionFailedException(redact.apply(url + ": " + reason), refusal.problem("type"), failures);
    }

    /** Returns each operation that has refused a transaction; empty for a single write. */
    public List<Failure> failures() {
        return List.of(failures);
    }
}
