package dev.gramme.runtime.beans;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.Reservation;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.message.Shard;
import io.smallrye.mutiny.Uni;
import java.util.List;

/** Reads change streams. A stream ends when it is switched off, and its bucket may get a new one later. */
public interface Changes {
    Uni<ChangesOutcome> read(ChangeStreams.Query query);

    /**
     * Finds the position from which a reader gets the changes of the last day.
     *
     * @param memory accounts for the heap that the request uses
     */
    Uni<ChangesOutcome> start(Shard shard, Reservation memory);

    /** Finds the position after all writes acknowledged so far; see {@link ChangeStreams#end}. */
    Uni<ChangesOutcome> end(Shard shard);

    /** Finds the {@link #end} of each shard of a stream, in their order. */
    default Uni<List<ChangesOutcome>> ends(String bucket, ChangeStream stream) {
        return Uni.join()
                .all(Shard.allOf(bucket, stream).stream().map(this::end).toList())
                .andFailFast();
    }

    /**
     * Whether the bucket's previous stream, if it has ended, has published its last pages. Waits a moment for them. A
     * new stream must not begin before that, because a key can hold unpublished changes for only one stream.
     */
    default Uni<Boolean> isReadyForNextStream(BucketProperties bucket) {
        if (bucket.stream() != null || !(bucket.latestStream() instanceof ChangeStream ended)) {
            return Uni.createFrom().item(true);
        }
        return ends(bucket.bucket(), ended).map(all -> all.stream().allMatch(ChangesOutcome::isEnd));
    }
}
