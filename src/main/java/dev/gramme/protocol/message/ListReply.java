package dev.gramme.protocol.message;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;

/**
 * One node's answer to a {@link ListRequest}: a page of its keys or buckets in one partition, or the ids of its latest
 * writes.
 */
public sealed interface ListReply extends Message.KeyReply {
    /**
     * {@link ReplicaStatus#INCOMPLETE} if the answering node may have lost part of the partition: its page counts only for
     * want of a better one. {@link ReplicaStatus#OVERLOADED} while that node builds its index of key names.
     */
    ReplicaStatus status();

    /**
     * A page of keys. For records (values with a sort key) it may include their states.
     *
     * @param fence the answering node's purge fence from before it read the page. That number grows with each purge of
     *     tombstones, so it reveals states that are older than a purge and could bring a deleted value back. It is 0 in
     *     a refusal, and if the request did not ask for records, because such a page has no states
     */
    record Keys(long id, ReplicaStatus status, KeyPage page, PurgeFence fence) implements ListReply {}

    record Buckets(long id, ReplicaStatus status, BucketPage page) implements ListReply {}

    /**
     * Tells which writes the node has coordinated so far. Each write has a <i>dot</i> as its id: an <i>actor</i> (an
     * identity of the coordinating node) and that actor's rising counter. So the <i>last dot</i> of an actor separates
     * its past writes from its future ones.
     *
     * <p>A <i>background delete</i> is a delete of many keys that the cluster runs by itself, which takes a while. It
     * begins by collecting the last dots of all nodes. A value with a higher dot was written after that, so the
     * delete can leave it alone.
     *
     * @param id that of the request, or {@link #FAREWELL}
     * @param last covers the last dot of each actor of the answering node, and of nodes that have recently left the
     *     ring
     */
    record Dots(long id, ReplicaStatus status, CausalContext last) implements ListReply {
        /**
         * The id of a message that answers no request. A node that has left the ring is no longer asked, so it sends
         * its last dots to all members, which include them in their own answers for a while.
         */
        public static final long FAREWELL = 0;
    }
}
