package dev.gramme.it.harness;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key of a {@link LoadClient}, with its last acknowledged write and the context to replace it. For one thread at a
 * time.
 */
public final class AcknowledgedKey {
    private static final int HISTORY_LINES = 30;
    private static final String FILLER = ".".repeat(400);

    private final String key;
    private final Deque<String> history = new ArrayDeque<>();
    private int version;
    private @Nullable String context;

    AcknowledgedKey(String key) {
        this.key = key;
    }

    String key() {
        return key;
    }

    /** Returns the last acknowledged value. */
    String value() {
        return value(version);
    }

    /** Returns the value of the next write. */
    String next() {
        return value(version + 1);
    }

    /** Returns the idempotency key of the next write and its retries. */
    String idempotencyKey() {
        return key + "#" + (version + 1);
    }

    @Nullable
    String context() {
        return context;
    }

    void acknowledge(@Nullable String contextAfter) {
        version++;
        context = contextAfter;
    }

    private String value(int number) {
        return key + "#" + number + FILLER;
    }

    /** Keeps a line of the key's history for failure messages. */
    void addToHistory(String line) {
        if (history.size() == HISTORY_LINES) {
            history.removeFirst();
        }
        history.add(Instant.now() + " at version " + version + ": " + line);
    }

    /** Compares the values in a response with the last acknowledged one. */
    Match match(List<String> values) {
        if (!values.contains(value())) {
            return Match.MISSING;
        }
        return values.size() == 1 ? Match.EXACT : Match.WITH_SIBLINGS;
    }

    /** How a response compares with the last acknowledged write. */
    enum Match {
        EXACT,
        /** The value is there, with older versions of the key as siblings. */
        WITH_SIBLINGS,
        MISSING
    }

    static String shortened(String body) {
        return body.replace(FILLER, "").replaceAll("\"value\":\"[^\"]*\",?", "");
    }

    @Override
    public String toString() {
        return key + " of version " + version + "\n  " + String.join("\n  ", history) + "\n";
    }
}
