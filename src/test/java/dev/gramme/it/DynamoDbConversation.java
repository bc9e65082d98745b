package dev.gramme.it;

import dev.gramme.it.harness.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.assertj.core.api.SoftAssertions;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** Sends the requests of a file as they stand there, also those that no SDK would send, and checks the answers. */
final class DynamoDbConversation {
    private static final Path FILE = Path.of("src/test/resources/dynamodb/conversation.txt");

    private DynamoDbConversation() {}

    static void holdWith(TestNode node, String keyName, String secret) throws IOException {
        SoftAssertions all = new SoftAssertions();
        String request = "";
        String answer = "";
        for (String line : Files.readString(FILE).replace('`', '"').lines().toList()) {
            if (line.startsWith("  !")) {
                all.assertThat(answer).as(request).doesNotContain(line.substring(3));
            } else if (line.startsWith("  ")) {
                all.assertThat(answer).as(request).contains(line.substring(2));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                request = line;
                String[] parts = line.split(" ", 2);
                answer = send(
                        node, AwsCredentialsIdentity.create(keyName, secret), parts[0], parts[1], UUID.randomUUID());
            }
        }
        all.assertAll();
    }

    /** Returns the body of the answer. Attempts at one call have the same {@code invocation}. */
    static String send(TestNode node, AwsCredentialsIdentity key, String operation, String json, UUID invocation) {
        SdkHttpRequest signed = AwsV4HttpSigner.create()
                .sign(signing -> signing.identity(key)
                        .request(SdkHttpRequest.builder()
                                .method(SdkHttpMethod.POST)
                                .uri(URI.create(node.url() + "/"))
                                .putHeader("amz-sdk-invocation-id", invocation.toString())
                                .putHeader("X-Amz-Target", "DynamoDB_20120810." + operation)
                                .build())
                        .payload(ContentStreamProvider.fromUtf8String(json))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "dynamodb")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "eu-west-1"))
                .request();
        return node.send("/", request -> {
                    signed.forEachHeader((name, values) -> {
                        if (!name.equals("Host")) {
                            request.setHeader(name, values.getFirst());
                        }
                    });
                    return request.POST(HttpRequest.BodyPublishers.ofString(json));
                })
                .body();
    }
}
