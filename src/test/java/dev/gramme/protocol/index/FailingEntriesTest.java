package dev.gramme.protocol.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.NoPurges;
import dev.gramme.protocol.core.RecordingEffects;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.outbox.DeliveryQueue;
import dev.gramme.protocol.outbox.EntryState;
import dev.gramme.protocol.outbox.MemoryOutbox;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An update of an index leaves the outbox only when the owners of its entry have stored it. */
class FailingEntriesTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Index INDEX = new Index("town", List.of("/town"), 1, true);
    private static final VersionSet VALUE = Register.alone(
            new Version(new Dot(7, 1), 5, Content.value(Bytes.utf8("{\"town\":\"Ulm\"}"), "application/json")));
    private static final Key ENTRY =
            Entries.of(KEY, VALUE, List.of(INDEX), 8).keySet().iterator().next();
    private static final EntryState PRESENT = new EntryState(5, true, 0);

    private final MiniCluster owners = new MiniCluster(3, 3);
    private final NodeId self = owners.ids.getFirst();
    private final NodeId other = owners.ids.get(1);
    private final MemoryOutbox outbox = new MemoryOutbox();
    private final DeliveryQueue queue = new DeliveryQueue(outbox, entry -> true, Knobs.USUAL);
    private final PendingRequests pending = new PendingRequests();
    private final EntryRequests requests = new EntryRequests(pending);
    private final EntryDelivery delivery = new EntryDelivery(self, this::get, queue, requests);
    private final ArrayDeque<MiniCluster.Flight> replies = new ArrayDeque<>();
    private final RecordingEffects out = new RecordingEffects() {
        @Override
        public void send(NodeId to, Message message) {
            owners.deliver(self, to, message);
        }
    };
    private Supplier<GetOutcome> majorityRead = () -> new GetOutcome.Read(VALUE, 0, null, 2);

    enum Obstacle {
        FULL_DISK,
        BROKEN_DISK,
        STUCK_LOG,
        OTHER_RING
    }

    @ParameterizedTest
    @EnumSource
    void an_update_that_one_owner_has_not_stored_is_tried_again(Obstacle obstacle) {
        switch (obstacle) {
            case FULL_DISK -> owners.disks.get(other).writable = false;
            case BROKEN_DISK -> owners.disks.get(other).broken = true;
            case STUCK_LOG -> owners.stuckDisk = other::equals;
            case OTHER_RING ->
                owners.setTopology(
                        other,
                        Topologies.settled(Claim.change(
                                owners.ring, 4, owners.ring.members().values())));
        }
        deliver();

        assertIsTriedAgain();
    }

    @Test
    void an_update_stays_while_no_owner_is_up() {
        owners.ids.forEach(id -> owners.publish(id, Liveness.DOWN));
        deliver();

        assertThat(outbox.count()).isOne();
        assertThat(queue.isEmpty()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_value_decides_between_an_update_and_an_owner_that_contradicts_it(boolean hasValue) {
        majorityRead = () -> new GetOutcome.Read(hasValue ? VALUE : VersionSet.EMPTY, 0, null, 2);
        deliverContradicted();

        assertThat(EntryState.of(owners.held(other, ENTRY)).isPresent()).isEqualTo(hasValue);
        assertThat(outbox.count()).isZero();
    }

    @Test
    void a_contradicted_update_is_tried_again_if_its_value_cannot_be_read() {
        majorityRead = () -> new GetOutcome.Failed(Failure.UNAVAILABLE, "no majority");
        deliverContradicted();

        assertIsTriedAgain();
        assertThat(owners.held(other, ENTRY).values()).isEmpty();
    }

    @Test
    void a_confirmed_update_does_not_override_one_that_came_during_the_read() {
        majorityRead = () -> {
            add(EntryState.absent(6));
            return new GetOutcome.Read(VALUE, 0, null, 2);
        };
        deliverContradicted();

        assertThat(owners.ids)
                .allMatch(owner -> owners.held(owner, ENTRY).values().isEmpty());
    }

    private void assertIsTriedAgain() {
        assertThat(outbox.count()).isOne();
        assertThat(queue.isEmpty()).isTrue();
        outbox.scanIfRequested(queue);
        assertThat(queue.next()).isNotNull();
    }

    private void deliverContradicted() {
        owners.disks.get(other).owned.put(ENTRY, EntryState.absent(9).toVersionSet());
        deliver();
    }

    private void add(EntryState state) {
        DeliveryQueue.Additions additions = queue.additions();
        additions.add(0, ENTRY, state, null);
        additions.persist(out);
    }

    private void deliver() {
        ClusterState cluster = NoPurges.cluster(owners.view())
                .withBuckets(Catalogue.EMPTY.with(
                        BucketProperties.defaults("b", 3).with(new Indexes(List.of(INDEX), true))));
        owners.lost = flight -> flight.message() instanceof IndexReply && replies.add(flight);
        add(PRESENT);
        for (int second = 0; second < 6; second++) {
            EventContext event = new EventContext(cluster, new Now(second * 1_000_000_000L, 1), out);
            out.endWrites(event);
            pending.tick(event);
            delivery.tick(event);
            requests.sendAll(event);
            while (replies.poll() instanceof MiniCluster.Flight reply) {
                pending.replied(reply.from(), (IndexReply) reply.message(), event);
            }
            delivery.readContradicted(event);
        }
        outbox.apply(out.written);
    }

    private void get(GetCommand command, Consumer<GetOutcome> then, EventContext event) {
        assertThat(command.options()).isEqualTo(RequestOptions.FROM_MAJORITY);
        then.accept(majorityRead.get());
    }
}
