package dev.gramme.http.dynamodb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** Sends JSON to DynamoDB's API, including requests that no SDK would send. AWS's own signer signs them. */
public record RawClient(HttpClient http, String url, String keyName, String secret) {
    RawClient as(String otherName, String otherSecret) {
        return new RawClient(http, url, otherName, otherSecret);
    }

    /**
     * Sends a request once.
     *
     * @param json may have single quotes and unquoted names, which become standard JSON
     * @param arguments fill the format specifiers in {@code json}
     */
    public Answer send(String operation, String json, Object... arguments) {
        return attempt(UUID.randomUUID(), 1, operation, json, arguments);
    }

    /** Sends one attempt at a call, with the headers by which an SDK marks its retries. The first has the number 1. */
    public Answer attempt(UUID call, int number, String operation, String json, Object... arguments) {
        String body = Answer.parse(arguments.length == 0 ? json : json.formatted(arguments))
                .toString();
        Map<String, String> headers = sign(operation, body);
        headers.put("amz-sdk-invocation-id", call.toString());
        headers.put("amz-sdk-request", "attempt=" + number + "; max=9");
        return post(headers, body);
    }

    /** Sends a body exactly as it is given. */
    Answer sendVerbatim(String operation, String body) {
        return post(sign(operation, body), body);
    }

    /** Returns the headers of a signed request, which a test may change before it calls {@link #post}. */
    Map<String, String> sign(String operation, String body) {
        return sign(operation, body, "dynamodb", Duration.ZERO);
    }

    /** @param clockOffset how far the client's clock is ahead */
    Map<String, String> sign(String operation, String body, String service, Duration clockOffset) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        AwsV4HttpSigner.create()
                .sign(signing -> signing.identity(AwsCredentialsIdentity.create(keyName, secret))
                        .request(SdkHttpRequest.builder()
                                .method(SdkHttpMethod.POST)
                                .uri(URI.create(url + "/"))
                                .putHeader("Content-Type", "application/x-amz-json-1.0")
                                .putHeader("X-Amz-Target", "DynamoDB_20120810." + operation)
                                .build())
                        .payload(ContentStreamProvider.fromUtf8String(body))
                        .putProperty(HttpSigner.SIGNING_CLOCK, Clock.offset(Clock.systemUTC(), clockOffset))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "eu-west-1"))
                .request()
                .forEachHeader((name, values) -> headers.put(name, values.getFirst()));
        headers.remove("Host"); // The HTTP client sets it.
        return headers;
    }

    Answer post(Map<String, String> headers, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + "/"))
                .timeout(Duration.ofMinutes(1))
                .POST(HttpRequest.BodyPublishers.ofString(body));
        headers.forEach(request::header);
        try {
            return new Answer(
                    headers.get("X-Amz-Target") + " " + body,
                    http.send(request.build(), HttpResponse.BodyHandlers.ofString()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
