package dev.gramme.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.Json;
import dev.gramme.protocol.table.ImportPosition;
import dev.gramme.tools.rest.RestPaths;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Stores how far a {@link Migration} has got, as an {@link ImportPosition} under a strongly consistent key of the
 * cluster itself, so that the import can continue on any machine. Each write is a compare-and-set on the key's ETag, so
 * of two concurrent imports one stops.
 */
final class SavedPosition {
    private static final String BUCKET = "gramme-imports";
    private static final int NOT_FOUND = 404;
    private static final int CHANGED = 412;

    private final TableClient client;
    private final String path;
    private @Nullable String tag;

    /** @param bucket of the table. A table that is created again has another one */
    SavedPosition(TableClient client, String bucket) {
        this.client = client;
        this.path = "/v1/kv/" + BUCKET + "/" + RestPaths.encode(bucket);
    }

    /** Returns null if no export has been begun. */
    @Nullable
    ImportPosition read() throws IOException {
        HttpResponse<byte[]> answer = client.send(path, request -> request);
        if (answer.statusCode() == NOT_FOUND) {
            return null;
        }
        tag = succeeded(answer).headers().firstValue("ETag").orElseThrow();
        JsonNode json = Json.tree(answer.body());
        return new ImportPosition(
                new ImportPosition.Export(
                        json.path("export").asText(),
                        json.path("source").asText(),
                        json.hasNonNull("from")
                                ? Instant.parse(json.path("from").asText())
                                : null,
                        Instant.parse(json.path("to").asText()),
                        json.path("records").asLong()),
                json.path("recordsDone").asLong());
    }

    void write(ImportPosition position) throws IOException {
        if (tag == null) {
            succeeded(client.send(
                    RestPaths.bucketPath(BUCKET),
                    request -> put(request, TableClient.object().put("consistency", "strong"))));
        }
        ImportPosition.Export export = position.export();
        ObjectNode json = TableClient.object()
                .put("export", export.id())
                .put("source", export.source())
                .put("from", export.from() == null ? null : export.from().toString())
                .put("to", export.to().toString())
                .put("records", export.records())
                .put("recordsDone", position.recordsDone());
        String id = UUID.randomUUID().toString();
        HttpResponse<byte[]> answer = client.send(
                path,
                request -> put(request, json)
                        .header("Idempotency-Key", id)
                        .header(tag == null ? "If-None-Match" : "If-Match", tag == null ? "*" : tag));
        if (answer.statusCode() == CHANGED) {
            throw new IOException(
                    "another import into this table has taken over. If it has gone on to a later export, this one"
                            + " may have overwritten some of its items: import that export again, with --restart");
        }
        tag = succeeded(answer).headers().firstValue("ETag").orElseThrow();
    }

    private static HttpRequest.Builder put(HttpRequest.Builder request, ObjectNode json) {
        return request.header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(json.toString()));
    }

    private static HttpResponse<byte[]> succeeded(HttpResponse<byte[]> answer) throws IOException {
        if (answer.statusCode() / 100 != 2) {
            throw new IOException(
                    "can't keep the position of the import in bucket " + BUCKET + ": " + TableClient.errorOf(answer));
        }
        return answer;
    }
}
