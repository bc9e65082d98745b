package dev.gramme.protocol.deletion;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.VersionSet;
import java.util.List;
import java.util.stream.Stream;

/** Writes and reads the statuses of bulk deletes, for tests outside this package. */
public final class StoredStatuses {
    private StoredStatuses() {}

    public static Key lasting(String id) {
        return Key.of(BackgroundDelete.JOBS_BUCKET, "over-" + id);
    }

    /** The two writes of a cancellation, after the key {@code prefix + rest} was deleted. */
    public static List<PutCommand> cancelled(String id, String prefix, String rest, long beganMillis) {
        KeyRange range = new KeyRange("b", Bytes.utf8(prefix), Bytes.EMPTY);
        BackgroundDelete delete = BackgroundDelete.begun(
                        id, new DeleteCutoff(CausalContext.EMPTY, beganMillis), new NodeId("n1"), range, 4)
                .behind(FullName.of(Bytes.utf8(prefix + rest)))
                .over(BackgroundDelete.State.CANCELLED);
        Content content = Content.value(DeleteJobCodec.encode(delete), "application/octet-stream")
                .withIdempotencyKey(Bytes.utf8(id));
        return Stream.of(lasting(id), BackgroundDeletes.STATUSES)
                .map(key -> new PutCommand(key, CausalContext.EMPTY, 0, content, RequestOptions.DEFAULT))
                .toList();
    }

    public static boolean isCancelledForever(VersionSet state) {
        return state.values().stream()
                .anyMatch(status -> status.content().expiresMillis() == 0
                        && DeleteJobCodec.decode(status.content().value()).state() == BackgroundDelete.State.CANCELLED);
    }
}
