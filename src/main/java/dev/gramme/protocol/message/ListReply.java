package dev.gramme.protocol.message;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** One node's answer to a {@link ListRequest}: a page of its keys or buckets in one partition, or its last dots. */
public sealed interface ListReply extends Message.KeyReply {
    /**
     * {@link ReplicaStatus#INCOMPLETE} if the answering node may have lost part of the partition: its page counts only
     * for want of a better one. {@link ReplicaStatus#OVERLOADED} if that node can answer only later.
     */
    ReplicaStatus status();

    /**
     * A page of keys. For records it may include their states.
     *
     * @param fence the answering node's purge fence from before it read the page. It reveals states that are older than
     *     a purge and could bring a deleted value back. It is {@link PurgeFence#NONE} in a refusal, and if the request
     *     did not ask for records, because such a page has no states
     */
    record Keys(long id, ReplicaStatus status, KeyPage page, PurgeFence fence) implements Page {}

    record Buckets(long id, ReplicaStatus status, BucketPage page) implements Page {}

    /**
     * @param last the last key that was looked at, if more may follow
     * @param fence the answering node's promise, than which none of its hints is older
     */
    record Hinted(
            long id,
            ReplicaStatus status,
            List<Message.KeyState> hints,
            @Nullable Key last,
            PurgeFence fence) implements ListReply {}

    sealed interface Page extends ListReply {}

    /**
     * @param first the first partition of the request, since one survey may ask a node again for others
     * @param pages by partition, only from intact replicas. Their ids are 0
     */
    record Survey(long id, ReplicaStatus status, int first, SortedMap<Integer, Page> pages) implements ListReply {}
    /**
     * A page of positions, each given by its sort key.
     *
     * @param hasMore whether others may follow the last position
     * @param digest of the versions of all items with this partition key; 0 if it is not known. Equal digests show the
     *     asker that the owners hold the same items. Otherwise an item might belong in the page although no reply lists
     *     it
     */
    record Sorted(long id, ReplicaStatus status, List<Bytes> positions, boolean hasMore, long digest)
            implements ListReply {}

    /**
     * Tells which writes the node has coordinated so far. Counters only rise, so the <i>last dot</i> of an actor
     * separates its past writes from its future ones.
     *
     * <p>A background delete begins by collecting the last dots of all nodes. A value with a higher dot was written
     * after that, so the delete can leave it alone.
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
