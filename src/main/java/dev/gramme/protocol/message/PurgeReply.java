package dev.gramme.protocol.message;

import dev.gramme.model.version.PurgeFence;
import java.util.List;

/**
 * A reply to the leader of a purge round, which has three steps: the owners confirm the keys
 * ({@link PurgeRequest.Ask}), all nodes adopt a new fence ({@link PurgeRequest.Raise}), and the owners drop the keys
 * ({@link PurgeRequest.Commit}).
 */
public sealed interface PurgeReply extends Message.KeyReply {
    /**
     * Answers the first step.
     *
     * @param fence the current fence of the answering node
     * @param purgedFence the fence of its last purge
     * @param bootId of the answering process; no two boots of a node have the same
     * @param keys those that could be purged, by their index in the request
     */
    record Keys(
            long id, ReplicaStatus status, PurgeFence fence, PurgeFence purgedFence, long bootId, List<Integer> keys)
            implements PurgeReply {
        public Keys {
            keys = List.copyOf(keys);
        }
    }

    /**
     * Reports that the second or third step is done, or will not be.
     *
     * @param fence the fence of the answering node. If it is not the requested one, the node already uses another, and
     *     the round is over
     * @param committed whether this answers a {@link PurgeRequest.Commit}; otherwise it answers a {@link
     *     PurgeRequest.Raise}
     */
    record Done(long id, ReplicaStatus status, PurgeFence fence, boolean committed) implements PurgeReply {}

    /** Answers a {@link PurgeRequest.Inquiry}. */
    record PurgeStatus(long id, Knowledge knowledge) implements PurgeReply {}

    /**
     * An owner's knowledge of a purge that the sender seems to have missed. The sender's data may hold deleted values,
     * but it quarantines that data only if the answers confirm the purge: one {@link #CARRIED_OUT}, or two {@link
     * #PROMISED}. The order of the constants is part of the wire format.
     */
    enum Knowledge {
        /** Its running process carried out this purge or a later one, so every member had promised the fence. */
        CARRIED_OUT,
        /** Its disk has the promise. */
        PROMISED,
        /**
         * It holds data of the partition, and has missed the purge too. If two owners have, the sender keeps its data,
         * because they may hold the only copies of an acknowledged write. A sole owner says this of any purge that its
         * disk lacks.
         */
        MISSED,
        /** It has neither the promise nor any data. */
        NONE
    }
}
