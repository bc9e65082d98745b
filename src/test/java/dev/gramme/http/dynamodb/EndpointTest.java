package dev.gramme.http.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.model.item.ItemCall;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.table.Refusal;
import dev.gramme.runtime.beans.NotReadyException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The parts of the protocol that all operations share. */
class EndpointTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer();

    @Test
    void a_cluster_without_keys_needs_no_signature() {
        dynamo.client()
                .post(Map.of("X-Amz-Target", "DynamoDB_20120810.ListTables"), "{}")
                .is("{TableNames:[]}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ListTables", "GetItem"})
    void answers_and_errors_have_the_headers_that_sdks_check(String operation) {
        HttpResponse<String> response = dynamo.send(operation, "{}").response();
        CRC32 checksum = new CRC32();
        checksum.update(response.body().getBytes(StandardCharsets.UTF_8));

        assertThat(response.headers().firstValue("Content-Type")).hasValue("application/x-amz-json-1.0");
        assertThat(response.headers().firstValueAsLong("x-amz-crc32")).hasValue(checksum.getValue());
        assertThat(response.headers().firstValue("x-amzn-RequestId")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateBackup", "CreateGlobalTable", "listTables"})
    void an_unknown_operation_is_named(String operation) {
        dynamo.send(operation, "{}").isRefused("UnknownOperationException", operation);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[]", "{\"Limit\":\"many\"}"})
    void a_body_that_does_not_fit_is_a_serialization_error(String body) {
        dynamo.client().sendVerbatim("ListTables", body).isRefused("SerializationException");
    }

    @Test
    void failures_of_the_node_become_errors_that_sdks_retry() {
        assertThatThrownBy(() -> ItemCall.readOf(new GetOutcome.Failed(Failure.OVERLOADED, "busy")))
                .hasFieldOrPropertyWithValue("kind", Refusal.Kind.THROTTLING);
        assertThatThrownBy(() -> ItemCall.readOf(new GetOutcome.Failed(Failure.UNAVAILABLE, "too few owners")))
                .hasFieldOrPropertyWithValue("kind.status", 503);
        assertThat(Replies.refusalOf(new NotReadyException("starting")).kind().status)
                .isEqualTo(503);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            PutItem        | {Item:23}
            PutItem        | {Item:{a:{L:[{M:{b:{SS:[1]}}}]}}}
            GetItem        | {Key:{a:{B:'AA'}}}
            Query          | {KeyConditions:{a:{AttributeValueList:{}}}}
            Scan           | {TableName:'!', Limit:true}
            CreateTable    | {GlobalSecondaryIndexes:[{Projection:{NonKeyAttributes:'a'}}]}
            TagResource    | {Tags:[{Key:1}]}
            BatchGetItem   | {RequestItems:{'!':{Keys:[[]]}}}
            BatchWriteItem | {RequestItems:{'!':[{PutRequest:{Item:7}}]}}
            """)
    void all_types_are_checked_before_any_constraint(String operation, String request) {
        dynamo.send(operation, request).isRefused("SerializationException");
    }

    @Test
    void the_endpoint_is_described_as_the_client_has_named_it() {
        String address = URI.create(dynamo.client().url()).getAuthority();

        dynamo.send("DescribeEndpoints", "{}")
                .is("{Endpoints:[{Address:'" + address + "', CachePeriodInMinutes:1440}]}");
    }

    @Test
    void the_limits_are_the_default_quotas_of_aws() {
        dynamo.send("DescribeLimits", "{}")
                .is(
                        "{AccountMaxReadCapacityUnits:80000, AccountMaxWriteCapacityUnits:80000, TableMaxReadCapacityUnits:40000, TableMaxWriteCapacityUnits:40000}");
    }

    @Test
    void a_get_of_the_root_says_healthy() throws Exception {
        URI root = URI.create(dynamo.client().url() + "/");

        HttpResponse<String> response =
                dynamo.client().http().send(HttpRequest.newBuilder(root).build(), HttpResponse.BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("healthy: " + root.getAuthority());
    }
}
