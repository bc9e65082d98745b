package dev.gramme.protocol.index;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;

/** Sends items to the nodes that own their partitions, in batches, and hands each answer to the item's sender. */
final class EntryRequests {
    /** The receiver's loop does nothing else while it stores these. */
    private static final int MAX_ITEMS = 128;

    private static final int TIMEOUT_MILLIS = 2_000;
    private static final IndexReply.Answer LOST = new IndexReply.Answer(0, false, 0, 0);

    /** Takes the answer of one node, exactly once. */
    interface Asker {
        void answered(NodeId node, IndexReply.Answer answer, EventContext event);
    }

    private static final class Batch {
        private final NodeId node;
        private final List<IndexRequest.Item> items = new ArrayList<>();

        /** By the number of the item, those that have no answer yet. */
        private final SortedMap<Integer, Asker> askers = new TreeMap<>();

        private long deadlineNanos;

        Batch(NodeId node) {
            this.node = node;
        }
    }

    private record Copy(NodeId node, int partition) {}

    /** The fences that answers have named. An item that repeats one proves that it was sent after that purge. */
    private final Map<Copy, Long> fences = new HashMap<>();

    private final SortedMap<NodeId, Batch> unsent = new TreeMap<>();

    /** By id, the oldest first. */
    private final SequencedMap<Long, Batch> sent = new LinkedHashMap<>();

    /** Names the rings that decide who owns an entry. A node that copies a partition later must be sent it too. */
    static long rings(ClusterState cluster) {
        Topology topology = cluster.view().topology();
        Ring target = topology.target();
        return topology.settled().hash() * 31 + (target == null ? 0 : target.hash());
    }

    /** Adds an item to the node's batch, which leaves when it is full, or with {@link #sendAll}. */
    void add(NodeId node, int partition, Key entry, VersionSet state, Asker asker, EventContext event) {
        Batch batch = unsent.computeIfAbsent(node, Batch::new);
        batch.askers.put(batch.items.size(), asker);
        long fence = fences.getOrDefault(new Copy(node, partition), 0L);
        batch.items.add(new IndexRequest.Item(batch.items.size(), partition, entry, state, fence));
        if (batch.items.size() == MAX_ITEMS) {
            unsent.remove(node);
            send(batch, event);
        }
    }

    void sendAll(EventContext event) {
        unsent.values().forEach(batch -> send(batch, event));
        unsent.clear();
    }

    private void send(Batch batch, EventContext event) {
        long id = event.out().nextId(RequestOrigin.INDEXES);
        batch.deadlineNanos = event.nanosIn(TIMEOUT_MILLIS);
        sent.put(id, batch);
        event.out().send(batch.node, new IndexRequest(id, rings(event.cluster()), batch.items));
    }

    void replied(NodeId from, IndexReply reply, EventContext event) {
        Batch batch = sent.get(reply.id());
        if (batch == null || !batch.node.equals(from)) {
            return;
        }
        for (IndexReply.Answer answer : reply.answers()) {
            Asker asker = batch.askers.remove(answer.number());
            if (asker != null) {
                if (answer.fence() != 0) {
                    fences.put(new Copy(from, batch.items.get(answer.number()).partition()), answer.fence());
                }
                asker.answered(from, answer, event);
            }
        }
        if (batch.askers.isEmpty()) {
            sent.remove(reply.id());
        }
    }

    /** Gives up a request that did not arrive. */
    void giveUp(long id, EventContext event) {
        Batch batch = sent.remove(id);
        if (batch != null) {
            batch.askers.values().forEach(asker -> asker.answered(batch.node, LOST, event));
        }
    }

    void giveUpOverdue(EventContext event) {
        while (!sent.isEmpty() && event.nanos() - sent.firstEntry().getValue().deadlineNanos >= 0) {
            giveUp(sent.firstEntry().getKey(), event);
        }
    }
}
