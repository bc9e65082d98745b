package dev.gramme.protocol.message;

import java.util.List;

/** A reply to a {@link PurgeRequest}. */
public sealed interface PurgeReply extends Message.KeyReply {
    /**
     * @param fence the current fence of the answering node
     * @param purgedFence the fence of its last purge
     * @param runId of the answering process; no two runs of a node have the same
     * @param keys those that could be purged, by their index in the request
     */
    record Keys(long id, ReplicaStatus status, long fence, long purgedFence, long runId, List<Integer> keys)
            implements PurgeReply {
        public Keys {
            keys = List.copyOf(keys);
        }
    }

    /**
     * Reports that a step of a purge round is done, or will not be.
     *
     * @param fence the fence of the answering node. If it is not the requested one, the node already uses another, and
     *     the round is over
     * @param committed whether this answers a {@link PurgeRequest.Commit}; otherwise it answers a {@link
     *     PurgeRequest.Raise}
     */
    record Done(long id, ReplicaStatus status, long fence, boolean committed) implements PurgeReply {}
}
