package dev.gramme.it.limits;

import dev.gramme.model.request.GetOutcome;
import java.util.List;
import java.util.regex.Pattern;

/** @param text the beginning of the body */
record Answer(int status, String text) {
    private static final Pattern TRY_AGAIN =
            Pattern.compile("ThrottlingException|may have been carried out|The write was applied|\"status\":50[347]");

    /** Whether this is a documented answer of a busy node, for the request or for an operation of its batch. */
    boolean isRefusal() {
        return List.of(408, 503, 504, 507).contains(status)
                || TRY_AGAIN.matcher(text).find();
    }

    boolean lacksMemory() {
        return status != 200 && text.contains(GetOutcome.NO_MEMORY.detail());
    }

    /** Returns the strings with this name. */
    List<String> fields(String name) {
        return Pattern.compile('"' + name + "\":\"([^\"]*)")
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Override
    public String toString() {
        return status + " " + text.substring(0, Math.min(text.length(), 400));
    }
}
