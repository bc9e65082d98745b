package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.model.table.Refusal;
import io.smallrye.mutiny.Uni;
import java.util.Map;
import java.util.function.Function;

/** A bean with some operations of the API. Each answers an object, or fails with a {@link Refusal}. */
interface Operations {
    Map<String, Function<Call, Uni<ObjectNode>>> byName();
}
