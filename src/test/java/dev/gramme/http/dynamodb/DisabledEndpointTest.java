package dev.gramme.http.dynamodb;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node that was started without {@code --dynamodb}. */
class DisabledEndpointTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer().with("dynamodb", "false");

    @Test
    void the_refusal_names_the_flag() {
        dynamo.send("ListTables", "{}").isRefused("UnknownOperationException", "Start it with --dynamodb");
    }
}
