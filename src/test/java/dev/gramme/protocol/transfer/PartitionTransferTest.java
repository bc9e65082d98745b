package dev.gramme.protocol.transfer;

import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Views;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A joining node receives the partitions that it gains: n4 joins the ring of n1, n2 and n3. */
class PartitionTransferTest extends TransferFixture {
    @Test
    void a_joining_node_receives_each_partition_that_it_gains_in_pages() {
        fill();
        begin();
        nodes.pass(200);
        assertHoldsAll();
        assertTrue(
                asked(Message.PullPartition.class)
                        > four.gainedPartitions(joiningNode).cardinality(),
                "more than one page for each partition");
        assertEquals(0, asked(Message.PullKeys.class));
        long bytes = nodes.reports(joiningNode, ControlEvent.PartitionReceived.class).stream()
                .mapToLong(ControlEvent.PartitionReceived::bytes)
                .sum();
        assertEquals(bytes, pulled());
    }

    @Test
    void transfers_begin_when_all_are_prepared_and_include_empty_partitions() {
        four.propose(nodes.ids);
        four.setPhaseOfAll(Phase.PREPARED, false);
        nodes.pass(200);
        assertTrue(received().isEmpty());
        four.setPhaseOfAll(Phase.PREPARED, true);
        nodes.pass(200);
        assertEquals(four.gainedPartitions(joiningNode), received());
        nodes.pass(2_000);
        assertEquals(
                received().cardinality(),
                nodes.reports(joiningNode, ControlEvent.PartitionReceived.class).size(),
                "each is reported once");
    }

    @Test
    void a_receiver_that_learns_of_a_purge_from_its_source_promises_before_it_merges_anything() {
        fill();
        for (NodeId owner : four.settled.memberIds()) {
            for (int p = 0; p < four.settled.partitions(); p++) {
                nodes.disks.get(owner).apply(new Mutation.PromiseFence(p, PurgeFence.of(9)));
                nodes.disks.get(owner).apply(new Mutation.Purge(p, PurgeFence.of(9), List.of()));
            }
            nodes.start(owner);
        }
        begin();
        nodes.pass(5_000);

        assertHoldsAll();
        four.gainedPartitions(joiningNode).stream()
                .forEach(p -> assertEquals(
                        PurgeFence.of(9), nodes.disks.get(joiningNode).promisedFence(p)));
        long keys = nodes.reports(joiningNode, ControlEvent.PartitionReceived.class).stream()
                .mapToLong(ControlEvent.PartitionReceived::keys)
                .sum();
        assertEquals(nodes.disks.get(joiningNode).owned.size(), keys, "no key was sent twice");
    }

    @Test
    void partitions_received_before_a_restart_are_not_requested_again() {
        fill();
        begin();
        BitSet all = four.gainedPartitions(joiningNode);
        four.setPhase(joiningNode, Phase.PREPARED, true, all);
        nodes.reports.clear();
        pulls.clear();
        nodes.start(joiningNode);
        nodes.pass(200);
        assertTrue(received().isEmpty());
        assertTrue(pulls.isEmpty());
    }

    @Test
    void a_receiver_that_restarts_during_a_transfer_fetches_only_what_it_lacks() {
        fill();
        begin();
        nodes.pass(200);
        long allBytes = pulled();
        int lost = forgetAFew();
        nodes.reports.clear();
        pulls.clear();
        nodes.start(joiningNode);
        nodes.pass(200);
        assertHoldsAll();
        assertTrue(asked(Message.PullKeys.class) > 0);
        assertTrue(
                pulled() > 0 && pulled() < allBytes / 2, pulled() + " of " + allBytes + " bytes for " + lost + " keys");
    }

    /** Loses some keys, as a crash loses writes that were not fsynced. */
    private int forgetAFew() {
        MemoryDisk disk = nodes.disks.get(joiningNode);
        SortedMap<Key, VersionSet> kept = new TreeMap<>(disk.owned);
        int lost = kept.size() / 5;
        for (int i = 0; i < lost; i++) {
            kept.remove(kept.lastKey());
        }
        four.gainedPartitions(joiningNode).stream().forEach(p -> disk.apply(new Mutation.DropPartition(p)));
        kept.forEach((key, state) -> disk.apply(new Mutation.SetState(four.settled.partitionOf(key), key, state)));
        return lost;
    }

    @Test
    void a_write_during_a_transfer_is_kept_and_does_not_slow_it_down() {
        fill();
        begin();
        Key key = four.movingKey(joiningNode, null);
        nodes.put(four.id(1), key, CausalContext.EMPTY, "concurrent");
        nodes.pass(200);
        assertTrue(texts(nodes.held(joiningNode, key)).contains("concurrent"));
        assertEquals(0, asked(Message.PullKeys.class), "a single key does not change the way of the transfer");
        assertHoldsAll();
    }

    @Test
    void the_number_of_concurrent_transfers_is_limited() {
        fill();
        nodes.lost = f -> isPull(f) && pulls.add(f);
        begin();
        nodes.pass(100);
        TreeSet<Integer> partitions = new TreeSet<>();
        pulls.forEach(f -> partitions.add(((Message.PartitionRequest) f.message()).partition()));
        assertEquals(2, partitions.size());
    }

    @Test
    @Tag("slow")
    void a_lost_page_is_requested_again() {
        fill();
        int[] pages = new int[1];
        nodes.lost = f -> f.message() instanceof Message.StatesPage && ++pages[0] % 3 == 0;
        begin();
        nodes.pass(200_000);
        assertHoldsAll();
    }

    /** Wipes the node's partitions and fills its disk, so that it can't rebuild them. */
    @Test
    void a_receiver_with_a_full_disk_waits_for_room() {
        fill();
        nodes.waitingLog = joiningNode::equals;
        begin();
        nodes.pass(1_000);
        assertTrue(received().isEmpty(), "a partition counts only when it is durable");
        nodes.disks.get(joiningNode).writable = false;
        pulls.clear();
        nodes.pass(20_000);
        assertTrue(pulls.isEmpty(), "a full node requests nothing");
        nodes.waitingLog = node -> false;
        nodes.disks.get(joiningNode).writable = true;
        nodes.pass(20_000);
        assertHoldsAll();
    }

    @Test
    void nothing_is_received_before_it_is_durable() {
        fill();
        nodes.stuckDisk = joiningNode::equals;
        begin();
        nodes.pass(1_000);
        assertEquals(
                four.gainedPartitions(joiningNode).cardinality() - emptyGains(),
                four.gainedPartitions(joiningNode).cardinality() - received().cardinality());
    }

    /** The number of received partitions that are empty, and therefore need no write. */
    private int emptyGains() {
        int empty = 0;
        for (int p : received().stream().toArray()) {
            NodeId owner = four.settled.owners(p).get(0);
            empty += nodes.disks.get(owner).holds(p) ? 0 : 1;
        }
        return empty;
    }

    @Test
    void a_withdrawal_ends_transfers_and_another_proposal_starts_them_again() {
        fill();
        nodes.lost = f -> isPull(f) && pulls.add(f);
        begin();
        nodes.pass(100);
        int before = pulls.size();
        four.withdraw();
        four.setPhaseOfAll(Phase.PREPARED, true);
        nodes.pass(20_000);
        assertEquals(before, pulls.size());
        nodes.lost = f -> false;
        begin();
        nodes.pass(200);
        assertHoldsAll();
        nodes.reports(joiningNode, ControlEvent.PartitionReceived.class)
                .forEach(r -> assertEquals(four.proposal.id(), r.proposal()));
    }

    @Test
    void a_page_of_an_abandoned_proposal_is_ignored() {
        fill();
        List<MiniCluster.Flight> pages = new ArrayList<>();
        nodes.lost = f -> f.message() instanceof Message.StatesPage && pages.add(f);
        begin();
        nodes.pass(10);
        four.withdraw();
        four.setPhaseOfAll(null, false);
        nodes.lost = f -> false;
        pages.forEach(f -> nodes.deliver(f.from(), f.to(), f.message()));
        assertTrue(nodes.disks.get(joiningNode).owned.isEmpty());
    }

    @Test
    void partitions_are_sent_only_to_nodes_that_gain_them() {
        fill();
        begin();
        nodes.pass(200);
        List<Message> answers = new ArrayList<>();
        nodes.lost = f -> f.message() instanceof Message.StatesPage && answers.add(f.message());
        NodeId outsider = new NodeId("outsider");
        Message.PullPartition pull =
                new Message.PullPartition(1, 0, four.proposal.id(), null, false, 10, PurgeFence.NONE, List.of());
        nodes.deliver(outsider, four.id(1), pull);
        nodes.deliver(four.id(2), joiningNode, new Message.PullKeys(1, 0, four.proposal.id(), List.of()));
        nodes.deliver(
                joiningNode,
                four.id(1),
                new Message.PullPartition(1, 8, four.proposal.id(), null, false, 10, PurgeFence.NONE, List.of()));
        assertEquals(3, answers.size());
        answers.forEach(a -> assertEquals(ReplicaStatus.NOT_OWNER, ((Message.StatesPage) a).status()));
    }

    @Test
    void a_source_sends_nothing_until_its_disk_is_checked() {
        fill();
        begin();
        four.settled.memberIds().forEach(source -> nodes.setView(source, Views.withUncheckedDisk(nodes.view(source))));
        nodes.pass(500);
        assertEquals(0, pulled());

        nodes.heal();
        nodes.pass(500);
        assertHoldsAll();
    }
}
