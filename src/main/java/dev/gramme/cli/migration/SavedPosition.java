package dev.gramme.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.protocol.table.ImportPosition;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.rest.StrongKey;
import dev.gramme.tools.table.TableClient;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Stores how far a {@link Migration} has got, in a {@link StrongKey}. Of two concurrent imports, one stops. */
final class SavedPosition {
    static final String BUCKET = "gramme-imports";

    private final StrongKey key;

    /** @param bucket of the table. A table that is created again has another one */
    SavedPosition(RestClient nodes, String bucket, Duration giveUp) {
        this.key = new StrongKey(nodes, BUCKET, bucket, () -> Retries.within(giveUp));
    }

    /** Returns null if no export has been begun. */
    @Nullable
    ImportPosition read() {
        JsonNode json = key.read();
        if (json.isMissingNode()) {
            return null;
        }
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
        ImportPosition.Export export = position.export();
        ObjectNode json = TableClient.object()
                .put("export", export.id())
                .put("source", export.source())
                .put("from", export.from() == null ? null : export.from().toString())
                .put("to", export.to().toString())
                .put("records", export.entries())
                .put("recordsDone", position.entriesDone());
        if (!key.write(json)) {
            throw new IOException(
                    "another import into this table has taken over. If it has gone on to a later export, this one"
                            + " may have overwritten some of its items: import that export again, with --restart");
        }
    }
}
