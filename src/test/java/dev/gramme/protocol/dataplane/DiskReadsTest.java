package dev.gramme.protocol.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.reads.ReadLane;
import dev.gramme.protocol.dataplane.reads.KeyLoads;
import dev.gramme.protocol.dataplane.reads.ParkedEvents;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Events wait for their own keys, and are judged by what holds when they resume. */
class DiskReadsTest {
    private static final Key COLD = Key.of("b", "cold");
    private static final Key HOT = Key.of("b", "hot");

    private final MiniCluster nodes = new MiniCluster(3, 3);
    private final NodeId self = nodes.ids.getFirst();
    private final NodeId peer = nodes.ids.getLast();
    private final MemoryDisk disk = nodes.disks.get(self);
    private final int partition = nodes.ring.partitionOf(COLD);
    private final List<Message> sent = new ArrayList<>();

    @BeforeEach
    void store_a_key_on_the_disk() {
        nodes.put(self, COLD, CausalContext.EMPTY, "old");
        disk.onDisk.add(COLD);
        nodes.lost = flight -> flight.from().equals(self) && !sent.add(flight.message());
    }

    @Test
    void a_request_waits_only_for_its_own_key() {
        long cold = get(COLD);
        long hot = get(HOT);
        assertThat(nodes.gets).containsOnlyKeys(hot);
        nodes.endReads();
        assertThat(values(cold)).containsExactly("old");
    }

    @Test
    void requests_for_one_key_share_a_read_and_keep_their_order() {
        nodes.send(self, nodes.command(COLD, nodes.held(self, COLD).context(), "new"));
        long second = get(COLD);
        disk.onDisk.clear();
        long third = get(COLD);
        assertThat(nodes.readsInFlight()).containsExactly(ReadLane.SMALL);
        nodes.endReads();
        assertThat(values(second)).containsExactly("new");
        assertThat(values(third)).containsExactly("new");
    }

    @Test
    void a_large_state_is_read_in_the_narrow_lane() {
        nodes.put(self, HOT, CausalContext.EMPTY, "x".repeat(KeyLoads.MAX_SMALL_BYTES));
        disk.onDisk.add(HOT);
        long large = get(HOT);
        nodes.endReads();
        assertThat(nodes.readsInFlight()).containsExactly(ReadLane.LARGE);
        nodes.endReads();
        assertThat(values(large)).hasSize(1);
    }

    @Test
    void a_page_of_records_moves_to_the_narrow_lane_if_it_meets_a_large_state() {
        Key record = Key.of("b", new FullName(COLD.name(), Bytes.utf8("a")), nodes.ring.partitions());
        nodes.put(self, record, CausalContext.EMPTY, "x".repeat(KeyLoads.MAX_SMALL_BYTES));
        KeyRange range = KeyRange.ofRecords("b", COLD.name(), Bytes.EMPTY, null, false);
        nodes.deliver(peer, self, new ListRequest.Keys(1, partition, 0, range, 10, true));
        assertThat(nodes.readsInFlight()).containsExactly(ReadLane.RECORDS);
        nodes.endReads();
        assertThat(nodes.readsInFlight()).containsExactly(ReadLane.LARGE);
        nodes.endReads();
        assertThat(sent(ListReply.Keys.class).page().keys()).hasSize(1);
    }

    @Test
    void the_other_owners_serve_a_key_whose_read_hangs() {
        long first = get(COLD);
        nodes.pass(1_100);
        assertThat(values(first)).containsExactly("old");

        PutOutcome outcome =
                nodes.put(self, nodes.command(COLD, nodes.held(peer, COLD).context(), "new"));
        assertThat(((PutOutcome.Written) outcome).coordinator()).isNotEqualTo(self);
        long second = get(COLD);
        nodes.pass(10);
        assertThat(values(second)).containsExactly("new");
    }

    @Test
    void a_silent_peer_does_not_make_the_loop_read_a_hung_disk() {
        get(COLD);
        nodes.pass(1_100);
        nodes.silentlyDown(peer);

        long read = nodes.send(self, new GetCommand(COLD, RequestOptions.DEFAULT));
        nodes.pass(RequestOptions.DEFAULT_TIMEOUT_MILLIS + 100);

        assertThat(nodes.gets.get(read)).isInstanceOf(GetOutcome.Failed.class);
    }

    @Test
    void a_put_whose_client_has_given_up_is_never_written() {
        nodes.down(peer);
        PutOutcome outcome = nodes.put(self, nodes.command(COLD, CausalContext.EMPTY, "late"));
        nodes.endReads();
        assertThat(outcome).isInstanceOf(PutOutcome.Failed.class);
        assertThat(MiniCluster.texts(nodes.held(self, COLD))).containsExactly("old");
    }

    @Test
    void a_forwarded_put_that_has_waited_as_long_as_a_pause_is_refused() {
        RequestOptions viaSelf = RequestOptions.DEFAULT.withR(2).withW(2).withPreferred(self);
        nodes.send(peer, MiniCluster.with(nodes.command(COLD, CausalContext.EMPTY, "late"), viaSelf));
        nodes.pass(1_100);
        nodes.endReads();
        assertThat(sent(Message.CoordinatePutReply.class).outcome()).isInstanceOf(PutOutcome.Failed.class);
    }

    @Test
    void requests_beyond_the_bound_are_refused_but_keys_in_memory_are_served() {
        for (int i = 0; i < ParkedEvents.MAX_EVENTS; i++) {
            get(COLD);
        }
        assertThat(nodes.gets).isEmpty();
        assertThat(nodes.gets.get(get(COLD))).isInstanceOf(GetOutcome.Failed.class);
        assertThat(values(get(HOT))).isEmpty();
        nodes.endReads();
        assertThat(nodes.gets).hasSize(ParkedEvents.MAX_EVENTS + 2);
    }

    @Test
    void a_write_that_a_purge_overtakes_is_refused() {
        nodes.deliver(peer, self, new Message.ReplicaPut(1, COLD, nodes.held(self, COLD), null, PurgeFence.NONE));
        disk.apply(new Mutation.Purge(partition, PurgeFence.of(9), List.of()));
        nodes.endReads();
        assertThat(sent(Message.Outdated.class).purgedFence().value()).isEqualTo(9);
    }

    @Test
    void a_page_that_was_read_before_its_partition_was_complete_is_read_again() {
        VersionSet lost = nodes.held(self, COLD);
        disk.losses.markIncomplete(partition);
        disk.apply(new Mutation.DropPartition(partition));
        askForKeys();
        disk.apply(new Mutation.SetState(partition, COLD, lost));
        disk.losses.markComplete(partition, disk.losses.lossOf(partition), 0);
        nodes.endReads();
        nodes.endReads();
        assertThat(sent(ListReply.Keys.class).page().keys()).hasSize(1);
    }

    @Test
    void a_node_that_leaves_the_ring_during_a_read_sends_no_page() {
        askForKeys();
        Ring without = Claim.first(
                nodes.ring.partitions(), 3, List.of(nodes.ring.members().get(peer)));
        nodes.setTopology(self, Topologies.of(7, without, null, null, false, new BitSet()));
        nodes.endReads();
        assertThat(sent(ListReply.Keys.class).status()).isEqualTo(ReplicaStatus.NOT_OWNER);
    }

    @Test
    void a_listing_reads_its_page_and_its_values_off_the_loop() {
        nodes.handle(
                self,
                new DataEvent.ListPage(
                        99,
                        new ListCommand.Keys(
                                partition,
                                KeyRange.all("b"),
                                10,
                                true,
                                RequestOptions.DEFAULT,
                                Reservation.UNCOUNTED)));
        assertThat(nodes.readsInFlight()).containsExactly(ReadLane.LARGE);
        nodes.endReads();
        assertThat(nodes.readsInFlight()).containsExactly(ReadLane.SMALL);
        nodes.endReads();
        assertThat(nodes.lists.get(99L)).isInstanceOf(ListOutcome.Keys.class);
    }

    private void askForKeys() {
        nodes.deliver(peer, self, new ListRequest.Keys(1, partition, 0, KeyRange.all("b"), 10, false));
    }

    private long get(Key key) {
        return nodes.send(self, new GetCommand(key, MiniCluster.options(1, 1, false, 5_000)));
    }

    private List<String> values(long request) {
        return MiniCluster.texts(((GetOutcome.Read) nodes.gets.get(request)).versions());
    }

    private <T> T sent(Class<T> type) {
        return sent.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }
}
