package dev.gramme.model.request;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import org.jspecify.annotations.Nullable;

/** The outcome of a get. */
public sealed interface GetOutcome {
    /** The request's share of memory, its {@link Reservation}, has no room for the key's versions. */
    Failed NO_MEMORY = new Failed(Failure.NO_MEMORY, "other requests in flight leave no memory for this one");

    /** The answer to a request that can't rely on an {@linkplain Read#isConfirmed unconfirmed} read. */
    Failed UNCONFIRMED = new Failed(Failure.UNAVAILABLE, "no owner of the key could confirm what it holds");

    /**
     * The replies of R replicas, merged, and then resolved by the bucket's conflict policy.
     *
     * @param versions the resolved siblings with their causal context. Expired values are included, so that the
     *     client's next write replaces them; {@link #visible} leaves them out
     * @param atMillis the wall-clock time of the answer at the node that was asked
     * @param fastest the owner that answered first, as coordinator for the client's next write; null if no owner
     *     answered
     * @param replies the number of replies
     * @param replicaState the same siblings as replicas store them, not resolved, for a write that builds on this read,
     *     such as a {@link Renewal} of the expiry
     * @param fence dates {@code replicaState} relative to the purges of tombstones in its partition. A write that sends
     *     the state on carries this number, and replicas that have purged since refuse it, because it could bring back
     *     a deleted value
     * @param isConfirmed whether one complete owner, or a majority of the owners, has answered. Otherwise the key may
     *     have values, or a document may have fields, that the read lacks, however old they are
     */
    record Read(
            VersionSet versions,
            long atMillis,
            @Nullable NodeId fastest,
            int replies,
            VersionSet replicaState,
            PurgeFence fence,
            boolean isConfirmed)
            implements GetOutcome {
        /** A confirmed result. */
        public Read(
                VersionSet versions,
                long atMillis,
                @Nullable NodeId fastest,
                int replies,
                VersionSet replicaState,
                PurgeFence fence) {
            this(versions, atMillis, fastest, replies, replicaState, fence, true);
        }

        /** The result for replicas that hold exactly what the reader sees. */
        public Read(VersionSet versions, long atMillis, @Nullable NodeId fastest, int replies) {
            this(versions, atMillis, fastest, replies, versions, PurgeFence.NONE);
        }

        /**
         * The result in a strong bucket: the version on which the replicas have agreed. They also decide whether it has
         * expired, so no time is given.
         */
        public static Read ofStrongKey(Version version, int replies) {
            boolean isNeverWritten = version.dot().equals(Register.NEVER_WRITTEN);
            return new Read(isNeverWritten ? VersionSet.EMPTY : Register.alone(version), 0, null, replies);
        }

        /** Returns what the reader sees. An empty set, or one without values, means "not found". */
        public VersionSet visible() {
            return versions.unexpired(atMillis);
        }

        /** Whether the read found no value, but no owner has confirmed that there is none. */
        public boolean isUnconfirmedMiss() {
            return !isConfirmed && visible().values().isEmpty();
        }

        /** Returns the bytes of the latest visible value; empty if there is none. */
        public Bytes latestValue() {
            Version value = visible().latestValue();
            return value == null ? Bytes.EMPTY : value.content().value();
        }
    }

    record Failed(Failure failure, String detail) implements GetOutcome {}
}
