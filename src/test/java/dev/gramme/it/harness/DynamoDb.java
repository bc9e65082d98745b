package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClientBuilder;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;

/** Clients and tables of AWS's SDK for Java. */
public final class DynamoDb {
    private DynamoDb() {}

    public static DynamoDbClient at(TestNode node, String keyName, String secret) {
        return builder(node.url(), keyName, secret).build();
    }

    public static DynamoDbClientBuilder builder(String url, String keyName, String secret) {
        return DynamoDbClient.builder()
                .endpointOverride(URI.create(url))
                .region(Region.EU_WEST_1)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(keyName, secret)))
                .httpClientBuilder(UrlConnectionHttpClient.builder());
    }

    public static AttributeValue s(String text) {
        return AttributeValue.fromS(text);
    }

    public static AttributeValue n(Object number) {
        return AttributeValue.fromN(String.valueOf(number));
    }

    public static List<KeySchemaElement> key(String... names) {
        return IntStream.range(0, names.length)
                .mapToObj(i -> KeySchemaElement.builder()
                        .attributeName(names[i])
                        .keyType(i == 0 ? KeyType.HASH : KeyType.RANGE)
                        .build())
                .toList();
    }

    /** @param attributes each a name, a colon and a type */
    public static List<AttributeDefinition> definitions(String... attributes) {
        return Stream.of(attributes)
                .map(each -> each.split(":"))
                .map(each -> AttributeDefinition.builder()
                        .attributeName(each[0])
                        .attributeType(each[1])
                        .build())
                .toList();
    }

    /** A table whose key is the text {@code id}. */
    public static CreateTableRequest.Builder simpleTable(String name) {
        return CreateTableRequest.builder()
                .tableName(name)
                .billingMode(BillingMode.PAY_PER_REQUEST)
                .keySchema(key("id"))
                .attributeDefinitions(definitions("id:S"));
    }

    public static CreateTableRequest simpleTable(String name, boolean isAlwaysWritable) {
        return simpleTable(name)
                .tags(tag -> tag.key("gramme:always-writable").value(String.valueOf(isAlwaysWritable)))
                .build();
    }

    /** Nodes that have just started may refuse at first, so this repeats a request until it is served. */
    public static void insist(Runnable request) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(request::run);
    }

    public static void assertRefused(Runnable request, String code, String message) {
        assertThatThrownBy(request::run).isInstanceOfSatisfying(DynamoDbException.class, refusal -> {
            assertThat(refusal.awsErrorDetails().errorCode()).isEqualTo(code);
            assertThat(refusal.awsErrorDetails().errorMessage()).contains(message);
        });
    }
}
