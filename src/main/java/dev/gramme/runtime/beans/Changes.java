package dev.gramme.runtime.beans;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.Reservation;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.message.Shard;
import io.smallrye.mutiny.Uni;
import java.util.List;

/** Reads the streams of changes of all buckets. */
public interface Changes {
    Uni<ChangesOutcome> read(ChangeStreams.Query query);

    /** Finds the position before the changes of the last day. */
    Uni<ChangesOutcome> start(Shard shard, Reservation memory);

    /** Finds the position behind all acknowledged writes: see {@link ChangeStreams#end}. */
    Uni<ChangesOutcome> end(Shard shard);

    /** Finds the {@link #end} of each shard of a stream, in their order. */
    default Uni<List<ChangesOutcome>> ends(String bucket, ChangeStream stream) {
        return Uni.join()
                .all(Shard.allOf(bucket, stream).stream().map(this::end).toList())
                .andFailFast();
    }

    /**
     * Waits a moment for the last pages of the stream that has ended last, and says whether they are there. The next
     * stream must not begin before, because a key keeps the unsent changes of only one.
     */
    default Uni<Boolean> isReadyForNextStream(BucketProperties bucket) {
        if (bucket.stream() != null || !(bucket.latestStream() instanceof ChangeStream ended)) {
            return Uni.createFrom().item(true);
        }
        return ends(bucket.bucket(), ended).map(all -> all.stream().allMatch(ChangesOutcome::isEnd));
    }
}
