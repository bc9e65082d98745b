package dev.gramme.protocol.message;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks an owner of a partition for a page of a listing, or a member for its last dots. With these, a background delete
 * tells existing versions from later ones. The answer is the {@link ListReply} of the same kind.
 */
public sealed interface ListRequest extends Message.PartitionRequest {
    /**
     * For a strict quorum, the version of the ring by which the sender reads. Only an owner in that very ring answers.
     * Otherwise 0.
     */
    default long ring() {
        return 0;
    }

    /** A reply without a page. */
    ListReply refusal(ReplicaStatus status);

    /** A page that needs nothing but the store, so any data loop can read it. */
    sealed interface Page extends ListRequest {}

    /**
     * Asks for the same page of many partitions, without states.
     *
     * @param first the request for the first of the {@code partitions}
     */
    record Survey(Page first, List<Integer> partitions) implements ListRequest {
        @Override
        public long id() {
            return first.id();
        }

        @Override
        public int partition() {
            return first.partition();
        }

        @Override
        public ListReply refusal(ReplicaStatus status) {
            return new ListReply.Survey(id(), status, partition(), new TreeMap<>());
        }
    }

    /**
     * Asks for keys of one bucket.
     *
     * @param withStates whether to send the states of records, and not only their hashes
     */
    record Keys(long id, int partition, long ring, KeyRange range, int maxKeys, boolean withStates) implements Page {
        @Override
        public ListReply refusal(ReplicaStatus status) {
            return new ListReply.Keys(id, status, KeyPage.EMPTY, PurgeFence.NONE);
        }
    }

    /**
     * Asks for a page of a strong bucket in which only <em>steady</em> states have a digest, whether they are of
     * records or of other keys. A state is steady if it was durable when the request arrived, has not changed since,
     * and its owner may vote on it. Each digest counts as the owner's vote, so a key on which a majority agrees needs
     * no get of its own. A vote for a state that a crash could still undo would let a client read a write that then
     * vanishes.
     */
    record Steady(Keys keys) implements ListRequest {
        @Override
        public long id() {
            return keys.id();
        }

        @Override
        public int partition() {
            return keys.partition();
        }

        @Override
        public ListReply refusal(ReplicaStatus status) {
            return keys.refusal(status);
        }
    }

    /**
     * Asks for the {@linkplain dev.gramme.model.table.ItemPositions positions} of one partition key's items.
     *
     * @param isMerged whether the items are documents, whose siblings must be merged before the attribute is read. The
     *     receiver can't look that up, because it may not have heard of the table yet
     */
    record Sorted(long id, int partition, long ring, KeyRange range, int maxKeys, String attribute, boolean isMerged)
            implements ListRequest {
        @Override
        public ListReply refusal(ReplicaStatus status) {
            return new ListReply.Sorted(id, status, List.of(), /* hasMore= */ false, 0);
        }
    }

    /**
     * Asks for the names and sizes of buckets.
     *
     * @param after the last bucket of the page before; empty at the beginning
     */
    record Buckets(long id, int partition, String after) implements Page {
        @Override
        public ListReply refusal(ReplicaStatus status) {
            return new ListReply.Buckets(id, status, BucketPage.EMPTY);
        }
    }

    /**
     * Asks any member for its hints in a range, in the order of {@link Key#compareEncoded}.
     *
     * @param after null for the first page
     */
    record Hinted(
            long id,
            int partition,
            KeyRange range,
            @Nullable Key after) implements ListRequest {
        @Override
        public ListReply.Hinted refusal(ReplicaStatus status) {
            return new ListReply.Hinted(id, status, List.of(), /* last= */ null, PurgeFence.NONE);
        }
    }

    /**
     * Asks for the highest counter of each of the receiver's actors. All writes after its answer have higher ones.
     *
     * @param partition any partition. It only routes the request, and the answer is for the whole node
     */
    record Dots(long id, int partition) implements ListRequest {
        @Override
        public ListReply refusal(ReplicaStatus status) {
            return new ListReply.Dots(id, status, CausalContext.EMPTY);
        }
    }
}
