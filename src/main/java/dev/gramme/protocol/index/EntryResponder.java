package dev.gramme.protocol.index;

import dev.gramme.model.bucket.Index;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.outbox.DeliveryQueue;
import dev.gramme.protocol.outbox.EntryState;
import java.util.ArrayList;
import java.util.List;

/**
 * Handles those items of one {@link IndexRequest} that belong to the partitions of this data loop, and replies once its
 * writes are durable. There are two kinds of items:
 *
 * <ul>
 *   <li>An item with a state updates an index entry that this node owns. The answer says whether a later state here
 *       contradicts it.
 *   <li>An item with an empty state comes from a background check of the index ({@link Pass}), and asks the owner of
 *       the indexed value whether the entry is still right. If it is not, this node puts its removal into its own
 *       outbox.
 * </ul>
 */
final class EntryResponder implements WriteWaiter {
    private final NodeId from;
    private final IndexRequest request;
    private final List<IndexReply.Answer> answers = new ArrayList<>();
    private int writes;
    private boolean hasFailed;

    private EntryResponder(NodeId from, IndexRequest request) {
        this.from = from;
        this.request = request;
    }

    static void answer(
            NodeId from, IndexRequest request, NodeId self, IndexStore store, DeliveryQueue queue, EventContext event) {
        EntryResponder responder = new EntryResponder(from, request);
        List<Message.KeyState> states = new ArrayList<>();
        DeliveryQueue.Additions doubts = queue.additions();
        try {
            for (IndexRequest.Item item : request.items()) {
                boolean isOwner = store.isWritable() && responder.accepts(item, self, event.cluster());
                // The fence includes the time of the last purge. A refusal without one tells the sender that the purge
                // was not the reason.
                PurgeFence fence =
                        isOwner ? event.cluster().purgeFences().minimumMergeFence(item.partition()) : PurgeFence.NONE;
                boolean isDone = isOwner && !mayUndoPurge(item, fence);
                long contradictedAt = 0;
                if (isDone && item.state().isEmpty()) {
                    doubtUnlessTrue(item, store, doubts, event.cluster());
                } else if (isDone) {
                    contradictedAt = contradiction(store.read(item.partition(), item.entry()), item.state());
                    states.add(new Message.KeyState(item.entry(), /* digest= */ 0, item.state()));
                }
                responder.answers.add(new IndexReply.Answer(item.number(), isDone, contradictedAt, fence));
            }
            for (WriteId writeId : store.merge(states, event)) {
                responder.writes++;
                event.out().await(writeId, responder);
            }
        } catch (UnreadableException e) {
            // A partition can't be read. Refuse all items, so that their sender repeats them later.
            responder.hasFailed = true;
        }
        doubts.persist(event.out());
        responder.replyIfDone(event);
    }

    /**
     * Whether this node may handle the item: the sender uses the same rings, and this node owns the entry, or for a
     * question the indexed value.
     */
    private boolean accepts(IndexRequest.Item item, NodeId self, ClusterState cluster) {
        int partitions = cluster.view().ring().partitions();
        if (request.rings() != EntryRequests.hashOfRings(cluster)
                || !Entries.isHidden(item.entry().bucket())) {
            return false;
        }
        Key owned = item.state().isEmpty() ? Entries.valueOf(item.entry(), partitions) : item.entry();
        // A new owner that has yet to learn of the last purge has HIGHEST as its fence. It can't tell which updates
        // would undo that purge, so it accepts none.
        return cluster.partitionOf(owned) == item.partition()
                && cluster.owns(self, item.partition())
                && cluster.purgeFences().minimumMergeFence(item.partition()).isOlderThan(PurgeFence.HIGHEST);
    }

    /**
     * Whether the item may be a late duplicate of a message that would bring back an entry whose removal was purged.
     * Its sender learns the fence from the answer, and sends it again if it is still pending. Removals can bring
     * nothing back, and a state from after the purge can't have been removed by it, so neither is refused.
     */
    private static boolean mayUndoPurge(IndexRequest.Item item, PurgeFence fence) {
        EntryState state = EntryState.of(item.state());
        return state.isPresent()
                && !item.fence().equals(fence)
                && HybridLogicalClock.millis(state.time()) < fence.millis();
    }

    /** Returns the time of the held state if it wins and says the opposite; otherwise 0. */
    private static long contradiction(VersionSet held, VersionSet sent) {
        EntryState winner = EntryState.of(held.merge(sent));
        return winner.agreesWith(EntryState.of(sent)) ? 0 : winner.time();
    }

    /**
     * If this node's value does not have the entry, adds a removal to the outbox. This node may just be behind, so the
     * removal is dated to lose to every other state ({@code DOUBTED}). The entry's owners contradict it, so
     * {@link EntryDelivery} checks the value with a majority before anything changes.
     */
    private static void doubtUnlessTrue(
            IndexRequest.Item item, IndexStore store, DeliveryQueue.Additions doubts, ClusterState cluster) {
        Key key = Entries.valueOf(item.entry(), cluster.view().ring().partitions());
        List<Index> indexes = cluster.bucket(key.bucket()).indexes().maintained();
        // This node may not have heard of the index yet. It would then find every entry wrong.
        boolean isKnown = indexes.stream()
                .anyMatch(index -> Entries.bucketOf(key.bucket(), index)
                        .equals(item.entry().bucket()));
        if (isKnown
                && !Entries.keysOfStored(key, store.read(item.partition(), key), indexes, cluster)
                        .contains(item.entry())) {
            doubts.add(item.partition(), item.entry(), EntryState.DOUBTED, /* watcher= */ null);
        }
    }

    @Override
    public void persisted(WriteId writeId, EventContext event) {
        writes--;
        replyIfDone(event);
    }

    private void replyIfDone(EventContext event) {
        if (writes == 0) {
            List<IndexReply.Answer> all = hasFailed
                    ? request.items().stream()
                            .map(item -> new IndexReply.Answer(
                                    item.number(), /* isDone= */ false, /* contradictedAt= */ 0, PurgeFence.NONE))
                            .toList()
                    : answers;
            event.out().send(from, new IndexReply(request.id(), all));
        }
    }

    @Override
    public boolean mayWaitForDisk() {
        return false;
    }
}
