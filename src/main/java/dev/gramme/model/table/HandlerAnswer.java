package dev.gramme.model.table;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.model.text.Printable;
import dev.gramme.model.version.Bytes;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The answer of an HTTP handler to a batch of events, read by the rules of AWS Lambda. Where a handler evidently
 * reports a failure in another spelling, that counts too, because repeating an event is safer than losing it.
 *
 * @param isFunctionError whether it has the header {@code X-Amz-Function-Error}
 */
public record HandlerAnswer(int status, boolean isFunctionError, Bytes body) {
    private static final int MAX_SHOWN_CHARACTERS = 300;

    private static final Pattern FAILURES = Pattern.compile("(?i)batch[_-]?item[_-]?failures?");
    private static final Pattern IDENTIFIER = Pattern.compile("(?i)item[_-]?identifier");
    private static final Pattern ERROR = Pattern.compile("(?i)error(message|type)");

    /** Lambda's errors for a function that could not be loaded, and so has not seen the events. */
    private static final Pattern NOT_STARTED = Pattern.compile("Runtime\\.(ImportModuleError|HandlerNotFound"
            + "|MalformedHandlerName|UserCodeSyntaxError|InvalidEntrypoint)|Extension\\.");

    /** The statuses with which a handler finds fault with the content of a request, or fails while processing it. */
    private static final List<Integer> REFUSALS = List.of(400, 409, 412, 413, 422, 500);

    /** The statuses with which a proxy reports that the request took too long or the handler has crashed. */
    private static final List<Integer> INTERRUPTIONS = List.of(408, 502, 504);

    /** The meaning of an answer that accepts no event. */
    public enum Failure {
        /** The handler has rejected the batch, or has failed while processing it. */
        REFUSED,
        /** The batch may be the cause, or an outage. */
        UNCLEAR,
        /** Any batch would fail, as with a wrong URL, an expired credential or throttling. */
        UNAVAILABLE
    }

    /**
     * Returns how many events, from the first, are handled. All after a failed one are repeated, to keep their order.
     *
     * @param ids by which the handler names the events
     */
    public int handled(List<String> ids) {
        return status / 100 != 2 || isFunctionError ? 0 : handled(body.text(), ids);
    }

    private static int handled(String text, List<String> ids) {
        JsonNode json = StoredItems.parse(Bytes.utf8(text));
        if (json.isTextual()) {
            // The function has encoded its result itself, and the runtime has encoded that again.
            return handled(json.asText(), ids);
        }
        if (!json.isObject()) {
            return isCutOff(text) || mentionsFailure(text, json) ? 0 : ids.size();
        }
        // Lambda's runtime emulator reports exceptions with the status 200.
        if (hasError(json)) {
            return 0;
        }
        // A function that was written for an HTTP trigger wraps its result.
        JsonNode inner = json.path("body");
        JsonNode wrapped = inner.isTextual() ? StoredItems.parse(Bytes.utf8(inner.asText())) : inner;
        return Math.min(beforeFirstFailure(json, ids), beforeFirstFailure(wrapped, ids));
    }

    private static boolean isCutOff(String text) {
        return text.stripLeading().startsWith("{")
                && !text.stripTrailing().endsWith("}")
                && StoredItems.parse(Bytes.utf8(text)).isMissingNode();
    }

    private static boolean mentionsFailure(String text, JsonNode json) {
        if (json.isArray()) {
            // Either the bare list of failures, or the events that the handler returns, whose data may say anything.
            return json.valueStream()
                    .anyMatch(each -> !members(each, IDENTIFIER).isEmpty()
                            || !members(each, FAILURES).isEmpty());
        }
        // The emulator reports a timeout as plain text with the status 200.
        return text.contains("Task timed out")
                || FAILURES.matcher(text).find()
                || IDENTIFIER.matcher(text).find()
                || (json.isMissingNode()
                        && text.startsWith("{")
                        && ERROR.matcher(text).find());
    }

    /** Frameworks that capitalise names often send an empty {@code ErrorMessage} with a success. */
    private static boolean hasError(JsonNode json) {
        return json.hasNonNull("errorMessage")
                || json.hasNonNull("errorType")
                || members(json, ERROR).stream()
                        .anyMatch(error -> error.isTextual() && !error.asText().isEmpty());
    }

    /** A failure that names no event of the batch fails all of it. */
    private static int beforeFirstFailure(JsonNode json, List<String> ids) {
        int handled = ids.size();
        for (JsonNode failures : members(json, FAILURES)) {
            if (!failures.isArray() && !failures.isNull()) {
                return 0;
            }
            for (JsonNode failure : failures) {
                List<JsonNode> named = members(failure, IDENTIFIER);
                int index = named.size() == 1 ? ids.indexOf(named.getFirst().asText()) : 0;
                handled = Math.clamp(index, 0, handled);
            }
        }
        return handled;
    }

    private static List<JsonNode> members(JsonNode json, Pattern name) {
        return json.propertyStream()
                .filter(member -> name.matcher(member.getKey()).matches())
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Applies if no event was {@linkplain #handled handled}. */
    public Failure failure() {
        JsonNode json = StoredItems.parse(body);
        if (NOT_STARTED.matcher(json.path("errorType").asText()).lookingAt()) {
            return Failure.UNAVAILABLE;
        }
        if (status / 100 == 2) {
            return !isFunctionError && isCutOff(body.text()) ? Failure.UNCLEAR : Failure.REFUSED;
        }
        // The emulator answers 502 with the function's error if its process has exited.
        if (REFUSALS.contains(status) || (status == 502 && json.hasNonNull("errorType"))) {
            return Failure.REFUSED;
        }
        return INTERRUPTIONS.contains(status) ? Failure.UNCLEAR : Failure.UNAVAILABLE;
    }

    /** Returns the status and the beginning of the body, for a message. */
    public String summary() {
        String text = body.text();
        return "HTTP " + status + " " + Printable.of(text.substring(0, Math.min(text.length(), MAX_SHOWN_CHARACTERS)));
    }
}
