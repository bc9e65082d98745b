package dev.gramme.protocol.message;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.version.CausalContext;

/**
 * One node's answer to a {@link ListRequest}: a page of its keys or buckets in one partition, or the ids of its latest
 * writes.
 */
public sealed interface ListReply extends Message.KeyReply {
    /**
     * {@link ReplicaStatus#LACKING} if the answering node may have lost part of the partition: its page counts only for
     * want of a better one. {@link ReplicaStatus#OVERLOADED} while that node builds its index of key names.
     */
    ReplicaStatus status();

    /**
     * A page of keys. For records (values with a sort key) it may include their states.
     *
     * @param fence how recent these states are, by a number that grows with each purge of tombstones; 0 if the range
     *     has no records
     */
    record Keys(long id, ReplicaStatus status, KeyPage page, long fence) implements ListReply {}

    record Buckets(long id, ReplicaStatus status, BucketPage page) implements ListReply {}

    /**
     * The node's <i>last dots</i>. A dot identifies a write, by an <i>actor</i> (an identity of the coordinating node)
     * and a rising counter. A background delete uses them to spare later writes.
     *
     * @param id {@link #FAREWELL} if the sender was not asked, but has left the ring
     * @param last covers the last dot of each actor of the answering node, and of nodes that have left the ring
     */
    record Dots(long id, ReplicaStatus status, CausalContext last) implements ListReply {
        /** No request has this id. */
        public static final long FAREWELL = 0;
    }
}
