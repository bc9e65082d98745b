package dev.gramme.http.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.table.Refusal;
import dev.gramme.runtime.beans.NotReadyException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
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
    @ValueSource(strings = {"TransactWriteItems", "ExecuteStatement", "listTables"})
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
        assertThat(Replies.refusalOf(Failure.OVERLOADED, "busy").kind()).isEqualTo(Refusal.Kind.THROTTLING);
        assertThat(Replies.refusalOf(Failure.UNAVAILABLE, "too few owners").kind().status)
                .isEqualTo(503);
        assertThat(Replies.refusalOf(new NotReadyException("starting")).kind().status)
                .isEqualTo(503);
    }
}
