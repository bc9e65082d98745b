package dev.gramme.model.request;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import org.jspecify.annotations.Nullable;

/** The outcome of a get. */
public sealed interface GetOutcome {
    /** The command's {@link Reservation} has no room for the key's state. */
    Failed NO_MEMORY = new Failed(Failure.OVERLOADED, "other requests in flight leave no memory for this one");

    /**
     * The replies of R replicas, merged and resolved.
     *
     * @param versions the versions that the context covers, expired values included
     * @param atMillis the wall-clock time of the answer at the node that was asked
     * @param fastest the owner that answered first, as coordinator for the client's next write; null if no owner
     *     answered
     * @param replies the number of replies
     * @param replicaState the merged states of the replicas, not resolved, for a {@link Renewal}
     * @param fence the states are not older than this fence
     */
    record Read(
            VersionSet versions,
            long atMillis,
            @Nullable NodeId fastest,
            int replies,
            VersionSet replicaState,
            long fence)
            implements GetOutcome {
        /** The result for replicas that hold exactly what the reader sees. */
        public Read(VersionSet versions, long atMillis, @Nullable NodeId fastest, int replies) {
            this(versions, atMillis, fastest, replies, versions, 0);
        }

        /**
         * The version on which the owners have agreed. They also decide whether it has expired, so no time is given.
         */
        public static Read ofStrongKey(Version version, int replies) {
            boolean isNeverWritten = version.dot().equals(Register.NEVER_WRITTEN);
            return new Read(isNeverWritten ? VersionSet.EMPTY : Register.alone(version), 0, null, replies);
        }

        /** Returns what the reader sees. An empty set, or one without values, means "not found". */
        public VersionSet visible() {
            return versions.unexpired(atMillis);
        }

        /** Returns the bytes of the latest visible value; empty if there is none. */
        public Bytes latestValue() {
            Version value = visible().latestValue();
            return value == null ? Bytes.EMPTY : value.content().value();
        }
    }

    record Failed(Failure failure, String detail) implements GetOutcome {}
}
