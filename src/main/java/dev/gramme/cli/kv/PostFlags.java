package dev.gramme.cli.kv;

import dev.gramme.model.table.HandlerAnswer;
import dev.gramme.model.text.Printable;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.ErrorText;
import dev.gramme.tools.rest.RestClient.RequestFailedException;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.NamedBucket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The picocli mixin for {@code gramme watch --post}, which delivers events to an HTTP handler, one batch at a time. */
final class PostFlags implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final int MIN_TIMEOUT_SECONDS = 30;
    private static final int MAX_SHOWN_CHARACTERS = 300;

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

    private @Nullable HttpClient client;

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

    private HttpRequest.Builder request() {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(String.valueOf(url))).header("Content-Type", "application/json");
        headers.forEach(request::setHeader);
        return request;
    }

    /**
     * Posts a batch until the handler has accepted at least its first event, and returns how many it has accepted.
     *
     * @param guard runs before each attempt
     * @throws RequestFailedException after {@code --give-up}
     */
    int deliverSome(NamedBucket source, List<WatchedEvent> events, Runnable guard) {
        List<WatchedEvent> batch = events.subList(0, Math.min(events.size(), batchSize));
        String head =
                source.table() == null ? "{\"bucket\":\"" + source.bucket() + "\",\"changes\":[" : "{\"Records\":[";
        String body = batch.stream().map(event -> event.line().text()).collect(Collectors.joining(",", head, "]}"));
        return Retries.within(Duration.ofSeconds(giveUpSeconds)).withWarning().run(() -> {
            guard.run();
            HandlerAnswer answer = post(body);
            int handled = answer.handled(batch.stream().map(WatchedEvent::id).toList());
            if (handled == 0) {
                String text = answer.body().text();
                throw new RequestFailedException(
                        "the handler has failed: HTTP " + answer.status() + " "
                                + Printable.of(text.substring(0, Math.min(text.length(), MAX_SHOWN_CHARACTERS))),
                        true);
            }
            return handled;
        });
    }

    private HandlerAnswer post(String body) {
        if (client == null) {
            client = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(CONNECT_TIMEOUT)
                    .build();
        }
        Future<HttpResponse<byte[]>> sent = client.sendAsync(
                request().POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                HttpResponse.BodyHandlers.ofByteArray());
        try {
            // With a shorter wait, a retry could overtake a handler that is still at work.
            HttpResponse<byte[]> answer = sent.get(Math.max(giveUpSeconds, MIN_TIMEOUT_SECONDS), TimeUnit.SECONDS);
            return new HandlerAnswer(
                    answer.statusCode(),
                    answer.headers().firstValue("X-Amz-Function-Error").isPresent(),
                    Bytes.of(answer.body()));
        } catch (ExecutionException | TimeoutException e) {
            throw new RequestFailedException(
                    "the handler does not answer: " + ErrorText.describe(Objects.requireNonNullElse(e.getCause(), e)),
                    true);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestFailedException("interrupted", true);
        }
    }

    @Override
    public void close() {
        if (client != null) {
            client.shutdownNow();
        }
    }
}
