package dev.gramme.protocol.message;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.version.CausalContext;

/** Answers a {@link ListRequest}. */
public sealed interface ListReply extends Message.KeyReply {
    /**
     * {@link ReplicaStatus#LACKING} if the partition is incomplete at the answering node: its page counts only for
     * want of a better one. {@link ReplicaStatus#OVERLOADED} while that node builds its index.
     */
    ReplicaStatus status();

    /** @param fence the states of records are not older than this fence; 0 if the range has no records */
    record Keys(long id, ReplicaStatus status, KeyPage page, long fence) implements ListReply {}

    record Buckets(long id, ReplicaStatus status, BucketPage page) implements ListReply {}

    /**
     * @param id {@link #FAREWELL} if the sender was not asked, but has left the ring
     * @param last covers the last dot of each actor of the answering node, and of nodes that have left the ring
     */
    record Dots(long id, ReplicaStatus status, CausalContext last) implements ListReply {
        /** No request has this id. */
        public static final long FAREWELL = 0;
    }
}
