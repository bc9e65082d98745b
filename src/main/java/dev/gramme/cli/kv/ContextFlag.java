package dev.gramme.cli.kv;

import java.net.http.HttpRequest;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * The picocli mixin for {@code --context}: the causal context from an earlier get, which tells the node which versions
 * a put replaces or a delete removes.
 */
final class ContextFlag {
    @Option(
            names = {"-c", "--context"},
            split = " *, *",
            splitSynopsisLabel = ",",
            paramLabel = "CONTEXT",
            description = "Context printed by 'get --show-context'. Exactly the versions that it covers are replaced or"
                    + " deleted. Can be repeated.")
    private List<String> contexts = List.of();

    boolean isGiven() {
        return !contexts.isEmpty();
    }

    void set(String context) {
        contexts = List.of(context);
    }

    HttpRequest.Builder addTo(HttpRequest.Builder request) {
        return isGiven() ? request.header("Gramme-Context", String.join(",", contexts)) : request;
    }
}
