package dev.gramme.http.rest.kv;

import dev.gramme.http.Reply;
import dev.gramme.model.document.DocumentState;
import dev.gramme.model.version.Version;
import io.vertx.core.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/**
 * Answers a document together with the values that later concurrent ones hide: {@code
 * {"value":{"name":"Ann"},"conflicts":{"/name":["Eve"]}}}.
 */
final class ConflictsBody {
    private ConflictsBody() {}

    /** @param document as readers see it */
    static Reply write(Version document, DocumentState merged) {
        String conflicts = merged.conflicts().entrySet().stream()
                .map(field -> Json.encode(field.getKey()) + ":[" + String.join(",", field.getValue()) + ']')
                .collect(Collectors.joining(","));
        String value = new String(document.content().value().array(), StandardCharsets.UTF_8);
        String json = "{\"value\":" + value + ",\"conflicts\":{" + conflicts + "}}";
        Reply reply = Reply.of(200, Reply.Ending.OK).body("application/json", json.getBytes(StandardCharsets.UTF_8));
        ContentHeaders.write(reply, document.content());
        return reply;
    }
}
