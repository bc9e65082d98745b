package dev.gramme.cli.kv;

import dev.gramme.protocol.watch.BatchDelivery;
import dev.gramme.tools.table.NamedBucket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The picocli mixin for {@code gramme watch --post}. */
final class PostFlags {
    @Option(
            names = "--post",
            paramLabel = "URL",
            description =
                    "Post the events to this URL, at least once and in order for each key. For a table, the body is"
                            + " the event that an AWS Lambda handler expects.")
    @Nullable
    String url;

    @Option(names = "--header", paramLabel = "NAME=VALUE", description = "With --post, send this header too.")
    private Map<String, String> headers = new LinkedHashMap<>();

    @Option(
            names = "--batch-size",
            paramLabel = "NUMBER",
            defaultValue = "100",
            description = "With --post, the most events in a request (default: ${DEFAULT-VALUE}).")
    private int batchSize;

    @Option(
            names = "--give-up",
            paramLabel = "SECONDS",
            defaultValue = "900",
            description = "With --post, seconds to retry an event before watch stops (default: ${DEFAULT-VALUE}).")
    private int giveUpSeconds;

    /** Returns what is wrong with the flags, or null. */
    @Nullable
    String conflict() {
        if (url == null) {
            return headers.isEmpty() ? null : "--header needs --post";
        }
        try {
            if (request().build().uri().getUserInfo() != null) {
                return "--post takes no password in its URL. Use --header Authorization=VALUE";
            }
        } catch (IllegalArgumentException e) {
            return "--post needs a URL such as http://handler:8080/events, without _ in its host, and valid headers: "
                    + e.getMessage();
        }
        return batchSize >= 1 && giveUpSeconds >= 0
                ? null
                : "--batch-size must be at least 1, and --give-up at least 0";
    }

    HttpRequest.Builder request() {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(String.valueOf(url)))
                .header("Content-Type", "application/json")
                // A compressed answer would hide the failures that it reports.
                .header("Accept-Encoding", "identity");
        headers.forEach(request::setHeader);
        return request;
    }

    BatchDelivery delivery(HttpHandler handler, NamedBucket source, BooleanSupplier goesOn) {
        return new BatchDelivery(
                handler,
                goesOn,
                source.table() == null ? source.bucket() : null,
                batchSize,
                Duration.ofSeconds(giveUpSeconds));
    }
}
