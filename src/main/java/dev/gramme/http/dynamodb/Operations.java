package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.model.table.Refusal;
import io.smallrye.mutiny.Uni;
import java.util.Map;
import java.util.function.Function;

/**
 * A group of operations of DynamoDB's API. {@link Endpoint} collects all beans of this type, and dispatches each
 * request by its operation's name. An operation returns the JSON of its answer, or fails with a {@link Refusal}.
 */
interface Operations {
    Map<String, Function<Call, Uni<ObjectNode>>> byName();
}
