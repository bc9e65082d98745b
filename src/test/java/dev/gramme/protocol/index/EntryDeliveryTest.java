package dev.gramme.protocol.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.NoPurges;
import dev.gramme.protocol.core.PartialEffects;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.EmptyOutboxStore;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.outbox.DeliveryQueue;
import dev.gramme.protocol.outbox.EntryState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EntryDeliveryTest {
    private static final Key ENTRY = Key.of("#index", "entry");

    private final List<IndexRequest> sent = new ArrayList<>();
    private final List<Mutation> persisted = new ArrayList<>();
    private final DeliveryQueue queue = new DeliveryQueue(new EmptyOutboxStore(), entry -> true, Knobs.USUAL);
    private final PendingRequests pending = new PendingRequests();
    private final EntryRequests requests = new EntryRequests(pending);
    /** Of the entry, and of its value. */
    private final int partition = FiveNodes.without().partitionOf(ENTRY);

    private final List<NodeId> owners = FiveNodes.without().view().ring().owners(partition);
    private final NodeId self = owners.getFirst();
    private final EntryDelivery delivery = new EntryDelivery(self, null, queue, requests);
    private final Map<Long, NodeId> receivers = new HashMap<>();
    private ClusterState cluster = FiveNodes.without(owners.get(1), owners.get(2));

    @Test
    void without_a_majority_the_reachable_owners_still_get_a_state_that_came_during_a_delivery() {
        add(EntryState.absent(5));
        tick(atSecond(1));
        add(EntryState.absent(6));

        pending.replied(
                self,
                new IndexReply(sent.getFirst().id(), List.of(new IndexReply.Answer(0, true, 0, PurgeFence.NONE))),
                atSecond(1));
        tick(atSecond(2));

        assertThat(sent)
                .map(request ->
                        EntryState.of(request.items().getFirst().state()).time())
                .containsExactly(5L, 6L);
    }

    /** Otherwise another purge may come before each attempt. */
    @Test
    void a_state_that_has_only_missed_a_purge_is_sent_again_at_once_with_its_fence() {
        cluster = FiveNodes.without();
        PurgeFence fence = PurgeFence.of(7);
        add(new EntryState(5, true, 0));
        tick(atSecond(1));
        for (IndexRequest request : sent) {
            IndexReply refusal = new IndexReply(request.id(), List.of(new IndexReply.Answer(0, false, 0, fence)));
            pending.replied(receivers.get(request.id()), refusal, atSecond(1));
        }
        sent.clear();

        tick(atSecond(2));

        assertThat(sent).map(request -> request.items().getFirst().fence()).containsExactly(fence, fence, fence);
    }

    @Test
    void an_update_that_only_a_minority_has_stored_stays_pending() {
        List<Boolean> delivered = new ArrayList<>();
        DeliveryQueue.Additions additions = queue.additions();
        additions.add(partition, ENTRY, EntryState.absent(5), delivered::add);
        additions.persisted(new WriteId(1), null);
        tick(atSecond(1));

        pending.replied(
                self,
                new IndexReply(sent.getFirst().id(), List.of(new IndexReply.Answer(0, true, 0, PurgeFence.NONE))),
                atSecond(1));

        assertThat(delivered).containsExactly(false);
    }

    /** The value may have changed since, and the entry's owners may have purged the removal that says so. */
    @Test
    void a_former_owner_of_the_value_drops_its_update_instead_of_sending_it_again() {
        cluster = FiveNodes.without();
        add(new EntryState(5, true, 0));
        tick(atSecond(1));
        for (IndexRequest request : sent) {
            IndexReply.Answer refusal = new IndexReply.Answer(0, false, 0, PurgeFence.of(7));
            pending.replied(receivers.get(request.id()), new IndexReply(request.id(), List.of(refusal)), atSecond(1));
        }
        sent.clear();

        Ring before = cluster.view().ring();
        adopt(Claim.change(
                before,
                before.members().values().stream()
                        .filter(member -> !member.id().equals(self))
                        .toList()));
        tick(atSecond(2));
        tick(atSecond(3));

        assertThat(sent).isEmpty();
        assertThat(persisted).containsExactly(new Mutation.DropPendingUpdate(partition, ENTRY));
    }

    @Test
    void a_node_that_knows_no_ring_yet_keeps_its_updates() {
        adopt(Ring.empty(cluster.view().ring().partitions(), 3));
        add(EntryState.absent(5));

        tick(atSecond(1));
        tick(atSecond(2));

        assertThat(persisted).isEmpty();
    }

    private void adopt(Ring ring) {
        cluster = NoPurges.cluster(Views.of(ring, cluster.view().liveness()));
    }

    private void add(EntryState state) {
        DeliveryQueue.Additions additions = queue.additions();
        additions.add(partition, ENTRY, state, null);
        additions.persisted(new WriteId(1), null);
    }

    private void tick(EventContext event) {
        delivery.tick(event);
        requests.sendAll(event);
    }

    private EventContext atSecond(int second) {
        return new EventContext(cluster, new Now(second * 1_000_000_000L, 0), new PartialEffects() {
            @Override
            public void send(NodeId to, Message message) {
                sent.add((IndexRequest) message);
                receivers.put(sent.getLast().id(), to);
            }

            @Override
            public WriteId persist(List<Mutation> mutations) {
                persisted.addAll(mutations);
                return new WriteId(2);
            }

            @Override
            public void await(WriteId writeId, WriteWaiter waiter) {}

            @Override
            public long nextId(RequestOrigin origin) {
                return sent.size();
            }

            @Override
            public void count(MetricEvent event) {}
        });
    }
}
