package dev.gramme.protocol.core.replica;

import dev.gramme.model.request.Failure;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.message.StateDelta;
import org.jspecify.annotations.Nullable;

/** The result of a client's write at the coordinator's own replica. */
public sealed interface WriteResult {

    /** Nothing was written. */
    record Refused(Failure failure, String detail) implements WriteResult {}

    /**
     * The version is visible at this node, and will soon be durable.
     *
     * @param state what this node holds of the key now
     * @param delta from what it held before; null unless the key has a large document or large siblings
     * @param replacedDigest as in a {@code ReplicaPut}
     * @param dot the unique id of the version
     * @param time its timestamp, by the hybrid logical clock
     * @param context what the client has seen now, for its next write
     * @param siblings how many values a reader would see now, plus one for a delete. So more than 1 always means that a
     *     concurrent value has survived this write, which the client is told
     * @param expiresMillis wall-clock time at which the version expires; 0 for never. Also 0 for a retry whose version
     *     has been replaced, since the key remembers only its dot and time
     * @param fence how recent {@code state} is, by a number that grows with each purge of tombstones
     */
    record Written(
            WriteId writeId,
            VersionSet state,
            @Nullable StateDelta delta,
            long replacedDigest,
            Dot dot,
            long time,
            CausalContext context,
            int siblings,
            long expiresMillis,
            PurgeFence fence)
            implements WriteResult {}
}
