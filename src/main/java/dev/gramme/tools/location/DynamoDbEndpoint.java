package dev.gramme.tools.location;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.ErrorText;
import dev.gramme.tools.rest.RestClient.RequestFailedException;
import dev.gramme.tools.table.TableClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Signs and sends requests to DynamoDB and DynamoDB Streams. It ignores {@code AWS_ENDPOINT_URL}, which during a
 * migration may already point at Gramme. Thread-safe.
 */
public final class DynamoDbEndpoint implements TableClient.Transport {
    private final @Nullable String endpoint;
    private final String region;
    private final AwsCredentials credentials;
    private final AwsTransport transport;

    /**
     * @param endpoint null for Amazon's
     * @param region null for the configured one
     */
    public DynamoDbEndpoint(@Nullable String endpoint, @Nullable String region, Map<String, String> environment)
            throws IOException {
        if (endpoint != null && !endpoint.matches(AwsSettings.ENDPOINT)) {
            throw new IOException(
                    "--source-endpoint must be a URL such as https://db.example.net, not '" + endpoint + "'");
        }
        AwsSettings settings = new AwsSettings(environment);
        this.endpoint = endpoint;
        this.region = region == null ? settings.region() : region;
        this.credentials = new AwsCredentials(settings);
        this.transport = settings.transport();
        // Missing credentials are not worth a retry.
        credentials.get();
    }

    static String amazonUrl(String target, String region) {
        return "https://"
                + AwsSettings.host(target.startsWith("DynamoDBStreams") ? "streams.dynamodb" : "dynamodb", region)
                + "/";
    }

    @Override
    public TableClient.Answer send(String target, String id, Bytes body) {
        String url = endpoint == null ? amazonUrl(target, region) : AwsSettings.root(endpoint);
        try (ResponseInputStream answer = Client.service("dynamodb")
                .region(region)
                .credentials(credentials.get())
                .httpClient(transport.forAttempt(1))
                .readTimeout(30, TimeUnit.SECONDS)
                .retryMaxAttempts(1)
                .retryException(failure -> false)
                .build()
                .url(url)
                .method(HttpMethod.POST)
                .header("Content-Type", "application/x-amz-json-1.0")
                .header("X-Amz-Target", target)
                .requestBody(body.array())
                .responseInputStream()) {
            return new TableClient.Answer(answer.statusCode(), Bytes.of(answer.readAllBytes()));
        } catch (IOException | UncheckedIOException e) {
            throw new RequestFailedException("the request to " + url + " failed: " + ErrorText.describe(e), false);
        }
    }
}
