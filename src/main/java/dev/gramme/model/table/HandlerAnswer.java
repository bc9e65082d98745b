package dev.gramme.model.table;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.model.version.Bytes;
import java.util.List;

/**
 * The answer of an HTTP handler to a batch of events, read by the rules of AWS Lambda.
 *
 * @param isFunctionError whether it has the header {@code X-Amz-Function-Error}
 */
public record HandlerAnswer(int status, boolean isFunctionError, Bytes body) {
    private static final String FAILURES = "batchItemFailures";

    /**
     * Returns how many events, from the first, are handled. All after a failed one are repeated, to keep their order.
     *
     * @param ids by which the handler names the events
     */
    public int handled(List<String> ids) {
        JsonNode json = StoredItems.parse(body);
        // Lambda's runtime emulator reports exceptions and timeouts with the status 200.
        if (status / 100 != 2
                || isFunctionError
                || json.hasNonNull("errorMessage")
                || json.hasNonNull("errorType")
                || body.text().startsWith("Task timed out")) {
            return 0;
        }
        boolean isMalformed = json.isObject()
                ? json.hasNonNull(FAILURES) && !json.get(FAILURES).isArray()
                : body.text().contains(FAILURES);
        int handled = isMalformed ? 0 : ids.size();
        for (JsonNode failure : json.path(FAILURES)) {
            handled = Math.clamp(ids.indexOf(failure.path("itemIdentifier").asText()), 0, handled);
        }
        return handled;
    }
}
