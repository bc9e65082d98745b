package dev.gramme.cli;

import dev.gramme.tools.rest.RestClient;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The picocli mixin for the quorum and the deadline of a read or write. The flags become query parameters of the
 * request, and the deadline also determines how long the command waits for each node.
 */
public final class RequestFlags {
    private static final int MAX_TIMEOUT_MILLIS = 60_000;

    @Option(
            names = "--r",
            paramLabel = "R",
            description = "Number of replicas that a read waits for (default: set by the bucket).")
    private @Nullable Integer r;

    @Option(
            names = "--w",
            paramLabel = "W",
            description = "Number of replicas that a write waits for (default: set by the bucket).")
    private @Nullable Integer w;

    @Option(
            names = "--timeout",
            paramLabel = "MS",
            description = "Deadline of each request in milliseconds (default: 5000).")
    private @Nullable Integer timeout;

    @Option(names = "--strict", description = "Count only the key's owners towards the quorum, not fallbacks.")
    private boolean strict;

    @Option(
            names = "--quorum",
            paramLabel = "KIND",
            description = "Quorum type: sloppy, strict, or local (a majority of the owners in the contacted node's"
                    + " site). Default: set by the bucket.")
    private @Nullable String quorum;

    /** How long to wait for a node's response: the request's deadline, and some slack for the answer to arrive. */
    public Duration clientTimeout() {
        return timeout == null || timeout < 0
                ? RestClient.DEFAULT_TIMEOUT
                : Duration.ofMillis(Math.min(timeout, MAX_TIMEOUT_MILLIS) + RestClient.SLACK_MILLIS);
    }

    public String query() {
        return query(null);
    }

    /** @param resolve how a node answers a read of siblings; null leaves that to the bucket */
    public String query(@Nullable String resolve) {
        StringBuilder query = new StringBuilder();
        append(query, "r", r);
        append(query, "w", w);
        append(query, "timeout", timeout);
        append(query, "quorum", strict ? "strict" : null);
        append(query, "quorum", quorum);
        append(query, "resolve", resolve);
        return query.toString();
    }

    private static void append(StringBuilder query, String name, @Nullable Object value) {
        if (value != null) {
            query.append(query.isEmpty() ? '?' : '&').append(name).append('=').append(value);
        }
    }
}
