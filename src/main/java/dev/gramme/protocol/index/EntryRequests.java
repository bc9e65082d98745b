package dev.gramme.protocol.index;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.pending.Requester;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Batches the items that the maintenance of secondary indexes sends to other nodes into {@link IndexRequest}s, and
 * hands each answer back to the item's sender. An item is either an update for a replica of an entry
 * ({@link EntryDelivery}), or asks a replica of the value whether the entry is still right ({@link Pass}).
 * {@link EntryResponder} is the receiving side.
 */
final class EntryRequests {
    /** The receiver's data loop does nothing else while it stores these. */
    private static final Knob MAX_ITEMS = new Knob("items in a request about index entries", 128, 1);

    private static final int MAX_BATCH_BYTES = 64 << 10;
    private static final int MAX_BYTES_IN_FLIGHT = 4 << 20;
    private static final Knob TIMEOUT_MILLIS = new Knob("timeout of index entries", 2_000, 1000);
    /** The answer that an item gets if its batch has had no reply: not done. */
    private static final IndexReply.Answer LOST =
            new IndexReply.Answer(/* number= */ 0, /* isDone= */ false, /* contradictedAt= */ 0, PurgeFence.NONE);

    /** Takes the answer of one node, exactly once. */
    interface Asker {
        void answered(NodeId node, IndexReply.Answer answer, EventContext event);
    }

    private final class Batch implements Requester {
        private final NodeId node;
        private final List<IndexRequest.Item> items = new ArrayList<>();

        /** By the number of the item, those that have no answer yet. */
        private final SortedMap<Integer, Asker> askers = new TreeMap<>();

        private int sizeBytes;

        Batch(NodeId node) {
            this.node = node;
        }

        /** The node spreads its partitions over several data loops, each of which answers its own items. */
        @Override
        public boolean expectsSeveralReplies() {
            return true;
        }

        @Override
        public void replied(Message.KeyReply reply, EventContext event) {
            if (reply instanceof IndexReply part) {
                part.answers().forEach(answer -> answered(answer, event));
            }
            if (askers.isEmpty()) {
                // Every item is answered. The request would otherwise wait for further replies until its timeout.
                sent.cancel(reply.id());
            }
        }

        private void answered(IndexReply.Answer answer, EventContext event) {
            Asker asker = askers.remove(answer.number());
            if (asker != null) {
                // An answer without a fence says nothing about purges, and must not erase the one that is remembered.
                if (!answer.fence().isNone()) {
                    fences.put(new ReplicaId(node, items.get(answer.number()).partition()), answer.fence());
                }
                asker.answered(node, answer, event);
            }
        }

        @Override
        public void failed(long id, NoReply why, EventContext event) {
            askers.values().forEach(asker -> asker.answered(node, LOST, event));
        }
    }

    private record ReplicaId(NodeId node, int partition) {}

    /**
     * The last purged fence that each replica has named. A replica refuses an update from before that purge, which
     * might bring back a removed entry, unless the item repeats the fence and so proves that it is no delayed message.
     */
    private final Map<ReplicaId, PurgeFence> fences = new HashMap<>();

    private final SortedMap<NodeId, Batch> unsent = new TreeMap<>();

    private final PendingRequests.Group sent;

    EntryRequests(PendingRequests requests) {
        this.sent = requests.newGroup(MAX_BYTES_IN_FLIGHT);
    }

    boolean hasRoom() {
        return sent.hasRoom();
    }

    /**
     * Returns a hash of the present ring, and of the next one during a ring change. The receiver refuses a request
     * unless it has the same. Otherwise a sender that has not heard of a change would leave out the new replicas.
     */
    static long hashOfRings(ClusterState cluster) {
        Topology topology = cluster.view().topology();
        Ring target = topology.target();
        return topology.settled().hash() * 31 + (target == null ? 0 : target.hash());
    }

    /**
     * Adds an item to the node's batch, which leaves when it is full, or with {@link #sendAll}.
     *
     * @param state the entry's new state; empty to ask an owner of the value whether the entry is still right
     */
    void add(NodeId node, int partition, Key entry, VersionSet state, Asker asker, EventContext event) {
        Batch batch = unsent.computeIfAbsent(node, Batch::new);
        batch.askers.put(batch.items.size(), asker);
        PurgeFence fence = fences.getOrDefault(new ReplicaId(node, partition), PurgeFence.NONE);
        batch.items.add(new IndexRequest.Item(batch.items.size(), partition, entry, state, fence));
        batch.sizeBytes += batch.items.getLast().sizeBytes();
        if (batch.items.size() == event.knob(MAX_ITEMS) || batch.sizeBytes >= MAX_BATCH_BYTES) {
            unsent.remove(node);
            send(batch, event);
        }
    }

    void sendAll(EventContext event) {
        unsent.values().forEach(batch -> send(batch, event));
        unsent.clear();
    }

    private void send(Batch batch, EventContext event) {
        long id = event.out().nextId(RequestOrigin.BACKGROUND);
        Message request = new IndexRequest(id, hashOfRings(event.cluster()), batch.items);
        sent.send(batch.node, id, request, event.knob(TIMEOUT_MILLIS), batch, event);
    }
}
