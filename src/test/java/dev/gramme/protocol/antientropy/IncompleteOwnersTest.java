package dev.gramme.protocol.antientropy;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * An owner that may have lost something does not count for reads until it has compared its partition with all other
 * owners.
 */
@Timeout(1_200)
class IncompleteOwnersTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster three = new MiniCluster(3, 3);
    private final int partition = three.ring.partitionOf(KEY);
    private final NodeId a = three.owners(KEY).get(0);
    private final NodeId b = three.owners(KEY).get(1);
    private final NodeId c = three.owners(KEY).get(2);

    private void wipe(NodeId node) {
        MemoryDisk disk = three.disks.get(node);
        for (int p = 0; p < three.ring.partitions(); p++) {
            disk.apply(new Mutation.DropPartition(p));
            disk.losses.markIncomplete(p);
        }
        disk.renewActor();
        three.start(node);
    }

    private boolean isIncomplete(NodeId node) {
        return three.disks.get(node).losses.isIncomplete(partition);
    }

    private void withoutExchanges() {
        three.lost = flight -> flight.message() instanceof RepairRequest;
    }

    /** Writes a value that a and b acknowledge (W = 2) and c does not receive. */
    private void writtenAtTwo() {
        three.down(c);
        three.put(a, KEY, CausalContext.EMPTY, "v");
        three.disks.values().forEach(disk -> disk.hints.clear());
        withoutExchanges();
        three.publish(c, Liveness.UP);
    }

    @Test
    void incomplete_owners_confirm_a_read_only_as_a_majority() {
        withoutExchanges();
        three.ids.forEach(node -> three.disks.get(node).losses.markIncomplete(partition));
        three.down(c);
        assertTrue(three.get(a, KEY).isConfirmed());

        three.down(b);
        assertFalse(((GetOutcome.Read) three.get(a, KEY, MiniCluster.options(1, 0, false, 100))).isConfirmed());
    }

    @Test
    void a_wiped_owner_does_not_hide_writes_that_it_had_acknowledged() {
        writtenAtTwo();
        wipe(a);
        for (NodeId asked : three.ids) {
            assertEquals(List.of("v"), texts(three.get(asked, KEY).versions()), "read at " + asked);
            three.disks.get(c).apply(new Mutation.DropPartition(partition));
        }
        assertTrue(three.count(MetricEvent.READ_OF_INCOMPLETE) > 0);
    }

    @Test
    void a_wiped_owner_is_complete_only_after_exchanges_with_all_other_owners() {
        writtenAtTwo();
        wipe(a);
        three.heal();
        three.down(b);
        three.pass(20_000);
        assertTrue(isIncomplete(a), "b, which alone holds the write, was down");
        three.heal();
        three.pass(20_000);
        assertFalse(isIncomplete(a));
        assertEquals(List.of("v"), texts(three.held(a, KEY)));
        assertTrue(three.count(MetricEvent.PARTITION_REBUILT) > 0);
    }

    @Test
    void if_all_owners_are_incomplete_exchanges_among_them_make_all_complete() {
        three.put(a, KEY, CausalContext.EMPTY, "v");
        withoutExchanges();
        three.ids.forEach(this::wipe);
        GetOutcome outcome = three.get(b, KEY, options(2, 0, true, 1_000));
        assertEquals(
                Failure.UNAVAILABLE,
                assertInstanceOf(GetOutcome.Failed.class, outcome).failure());
        three.heal();
        three.pass(20_000);
        three.ids.forEach(node -> assertFalse(isIncomplete(node), node + " is incomplete"));
        three.put(a, KEY, CausalContext.EMPTY, "again");
        assertEquals(List.of("again"), texts(three.get(b, KEY).versions()));
    }

    @Test
    void a_sloppy_read_finds_what_incomplete_owners_still_have_and_a_strict_one_does_not_count_them() {
        three.put(a, KEY, CausalContext.EMPTY, "v");
        withoutExchanges();
        three.ids.forEach(node -> three.disks.get(node).losses.markIncomplete(partition));
        three.disks.get(b).apply(new Mutation.DropPartition(partition));
        three.disks.get(c).apply(new Mutation.DropPartition(partition));
        for (NodeId asked : three.ids) {
            assertEquals(List.of("v"), texts(three.get(asked, KEY).versions()), "read at " + asked);
            assertInstanceOf(GetOutcome.Failed.class, three.get(asked, KEY, options(1, 0, true, 1_000)));
        }
    }

    @Test
    void nodes_that_are_not_owners_do_not_hide_what_incomplete_owners_still_have() {
        MiniCluster five = new MiniCluster(5, 3);
        NodeId holder = five.owners(KEY).getLast();
        five.put(holder, KEY, CausalContext.EMPTY, "v");
        five.lost = flight -> flight.message() instanceof RepairRequest;
        for (NodeId owner : five.owners(KEY)) {
            five.disks.get(owner).losses.markIncomplete(partition);
            if (!owner.equals(holder)) {
                five.disks.get(owner).apply(new Mutation.DropPartition(partition));
            }
        }
        for (int round = 0; round < 2; round++) {
            for (NodeId asked : five.ids) {
                assertEquals(List.of("v"), texts(five.get(asked, KEY).versions()), "read at " + asked);
            }
        }
    }

    @Test
    void a_sloppy_read_counts_an_incomplete_owner_after_the_replica_timeout() {
        three.put(a, KEY, CausalContext.EMPTY, "v");
        withoutExchanges();
        three.disks.get(a).losses.markIncomplete(partition);
        three.silentlyDown(c);
        GetOutcome.Read read = assertInstanceOf(GetOutcome.Read.class, three.get(b, KEY, options(2, 0, false, 10_000)));
        assertEquals(List.of("v"), texts(read.versions()));
        long request = three.send(a, new GetCommand(KEY, options(2, 0, false, 60_000)));
        three.pass(2_000);
        assertEquals(List.of("v"), texts(((GetOutcome.Read) three.gets.get(request)).versions()));
    }

    @Test
    void a_wiped_joining_node_is_incomplete_for_members_that_read_from_it() {
        NodeId joiningNode = new NodeId("n4");
        MiniCluster four = new MiniCluster(4, 3, 3, PlaneSettings.defaults(new NodeId("n"), 1));
        Ring target = Claim.change(
                four.ring,
                four.ids.stream()
                        .map(id -> new RingMember(id, "z" + id.name(), RingMember.DEFAULT_WEIGHT))
                        .toList());
        Proposal proposal = new Proposal(1, a, four.ring.version(), target, new TreeSet<>());
        int moved = 0;
        while (!target.owns(joiningNode, moved)) {
            moved++;
        }
        Key key = keyOf(four, moved);
        four.disks.get(joiningNode).losses.markIncomplete(moved);
        four.setTopology(joiningNode, Topologies.of(2, four.ring, proposal, null, false, new BitSet()));
        NodeId reader = target.owners(moved).stream()
                .filter(owner -> !owner.equals(joiningNode))
                .findFirst()
                .orElseThrow();
        four.setTopology(reader, Topologies.of(2, four.ring, proposal, Phase.READY, false, new BitSet()));
        assertInstanceOf(GetOutcome.Failed.class, four.get(reader, key, options(3, 0, true, 1_000)));
        assertTrue(four.count(MetricEvent.READ_OF_INCOMPLETE) > 0);
    }

    private static Key keyOf(MiniCluster cluster, int partition) {
        for (int i = 0; ; i++) {
            if (cluster.ring.partitionOf(Key.of("b", "k" + i)) == partition) {
                return Key.of("b", "k" + i);
            }
        }
    }

    /** Only a and c hold "v". Then a is wiped, c is down, and n4 is to replace c. */
    private TransitionCluster whereTheOtherHolderIsExcluded(Key key) {
        TransitionCluster four = TransitionCluster.of(4, 3);
        MiniCluster nodes = four.nodes;
        NodeId one = nodes.owners(key).get(0);
        NodeId two = nodes.owners(key).get(1);
        NodeId gone = nodes.owners(key).get(2);
        nodes.down(two);
        nodes.put(one, key, CausalContext.EMPTY, "v");
        nodes.disks.values().forEach(disk -> disk.hints.clear());
        nodes.heal();
        nodes.down(gone);
        nodes.disks.get(two).apply(new Mutation.DropPartition(nodes.ring.partitionOf(key)));
        nodes.disks.get(one).losses.markIncomplete(nodes.ring.partitionOf(key));
        nodes.disks.get(one).apply(new Mutation.DropPartition(nodes.ring.partitionOf(key)));
        List<NodeId> left = List.of(one, two, four.id(4));
        four.propose(left, gone);
        left.forEach(node -> four.setPhase(node, Phase.PREPARED, true, new BitSet()));
        return four;
    }

    @Test
    void a_rebuild_waits_for_an_excluded_owner_while_the_transition_can_be_cancelled() {
        TransitionCluster four = whereTheOtherHolderIsExcluded(KEY);
        MiniCluster nodes = four.nodes;
        nodes.pass(20_000);
        NodeId one = nodes.owners(KEY).get(0);
        assertTrue(nodes.disks.get(one).losses.isIncomplete(partition), "no owner has compared with c");
        four.withdraw();
        four.setPhaseOfAll(null, false);
        assertInstanceOf(GetOutcome.Failed.class, nodes.get(one, KEY, options(2, 0, true, 1_000)));
        nodes.heal();
        nodes.pass(20_000);
        assertFalse(nodes.disks.get(one).losses.isIncomplete(partition));
        assertEquals(List.of("v"), texts(nodes.held(one, KEY)));
    }

    @Test
    void an_owner_that_lacks_only_excluded_owners_serves_transfers_and_is_complete_after_the_transition() {
        TransitionCluster four = whereTheOtherHolderIsExcluded(KEY);
        MiniCluster nodes = four.nodes;
        NodeId joiningNode = four.id(4);
        nodes.pass(20_000);
        assertEquals(
                four.gainedPartitions(joiningNode).cardinality(),
                nodes.reports(joiningNode, ControlEvent.PartitionReceived.class).size());
        four.settle();
        nodes.pass(20_000);
        NodeId one = nodes.owners(KEY).get(0);
        assertFalse(nodes.disks.get(one).losses.isIncomplete(partition));
    }

    @Test
    void a_loss_during_a_rebuild_starts_it_again() {
        writtenAtTwo();
        wipe(a);
        three.heal();
        three.down(b);
        three.pass(20_000);
        wipe(a);
        three.down(c);
        three.publish(b, Liveness.UP);
        three.heal();
        three.down(c);
        three.pass(20_000);
        assertTrue(isIncomplete(a), "the exchange with c was before the second loss");
    }

    @Test
    void a_write_through_an_incomplete_owner_replaces_only_what_its_writer_had_seen() {
        CausalContext seen = three.put(b, KEY, CausalContext.EMPTY, "v").context();
        withoutExchanges();
        wipe(a);
        three.put(a, KEY, CausalContext.EMPTY, "beside");
        assertEquals(List.of("beside", "v"), texts(three.get(b, KEY).versions()));
        three.put(a, KEY, seen, "after v");
        assertEquals(List.of("after v", "beside"), texts(three.get(c, KEY).versions()));
        assertTrue(isIncomplete(a));
    }

    @Test
    void an_incomplete_owner_refuses_backups_and_explain_shows_it() {
        three.put(a, KEY, CausalContext.EMPTY, "v");
        withoutExchanges();
        wipe(a);
        assertEquals(
                ReplicaStatus.INCOMPLETE,
                three.backUp(a, partition, BackupSection.STATES, null).status());
        assertEquals(
                ReplicaStatus.OK,
                three.backUp(b, partition, BackupSection.STATES, null).status());
        for (NodeId asked : three.ids) {
            assertEquals(
                    "lacking",
                    three.explain(asked, KEY).replicas().stream()
                            .filter(replica -> replica.node().equals(a))
                            .findFirst()
                            .orElseThrow()
                            .answer());
        }
    }

    @Test
    void hints_that_point_to_lost_states_do_not_delay_others() {
        three.down(c);
        three.put(a, KEY, CausalContext.EMPTY, "v");
        withoutExchanges();
        MemoryDisk disk = three.disks.get(a);
        disk.losses.markIncomplete(partition);
        disk.apply(new Mutation.DropPartition(partition));
        three.publish(c, Liveness.UP);
        three.pass(20_000);
        Key another = keyOf(three, (partition + 1) % three.ring.partitions());
        three.lost = flight -> flight.message() instanceof RepairRequest
                || (flight.message() instanceof Message.ReplicaPut
                        && flight.to().equals(c));
        three.send(a, three.command(another, CausalContext.EMPTY, "v"));
        while (disk.hint(another, c) == null) {
            three.pass(DataPlane.TICK_MILLIS);
        }
        withoutExchanges();
        three.pass(1_000);
        assertEquals(Set.of(KEY), disk.hints.get(c).keySet());
    }

    @Test
    void a_hint_that_points_to_a_lost_state_is_delivered_once_the_state_is_rebuilt() {
        three.down(c);
        three.put(a, KEY, CausalContext.EMPTY, "v");
        three.lost = flight -> flight.message() instanceof RepairRequest
                || (flight.message() instanceof Message.ReplicaPut
                        && flight.from().equals(b));
        assertTrue(three.hints() > 0);
        MemoryDisk disk = three.disks.get(a);
        disk.losses.markIncomplete(partition);
        disk.apply(new Mutation.DropPartition(partition));
        three.publish(c, Liveness.UP);
        three.pass(1_000);
        assertTrue(three.hints() > 0, "the hint points to a state that a has lost");
        three.heal();
        three.pass(20_000);
        assertEquals(0, three.hints());
        assertEquals(List.of("v"), texts(three.held(c, KEY)));
    }

    @Test
    void a_partition_is_complete_only_once_its_rebuild_is_durable() {
        wipe(a);
        three.waitingLog = a::equals;
        three.pass(2_000);
        assertTrue(isIncomplete(a));

        three.waitingLog = node -> false;
        three.pass(500);
        assertFalse(isIncomplete(a));
    }

    @Test
    void a_missing_key_of_a_lost_partition_is_an_error_until_the_loss_is_accepted() {
        RequestOptions sloppy = MiniCluster.options(0, 0, false, 1_000);
        three.disks.values().forEach(disk -> disk.losses.markDamaged(partition));
        three.pass(3_000);
        assertFalse(isIncomplete(a));
        assertEquals(
                Failure.DATA_LOST,
                assertInstanceOf(GetOutcome.Failed.class, three.get(a, KEY, sloppy))
                        .failure());

        three.disks.values().forEach(disk -> disk.losses.acceptLoss(partition));

        assertInstanceOf(GetOutcome.Read.class, three.get(a, KEY, sloppy));
    }

    @Test
    void two_moved_directories_and_a_new_disk_lose_nothing() {
        three.disks.get(a).losses.markCopied(partition);
        three.disks.get(b).losses.markCopied(partition);
        three.disks.get(c).losses.markDamaged(partition);
        for (int step = 0; step < 30; step++) {
            three.pass(100);
            three.disks.values().forEach(disk -> assertFalse(disk.losses.isLost(partition)));
        }
        three.disks.values().forEach(disk -> assertEquals(ReplicaStatus.OK, disk.losses.statusOf(partition)));
    }

    @Test
    void a_single_copied_directory_does_not_hide_a_loss() {
        three.disks.get(a).losses.markCopied(partition);
        three.disks.get(b).losses.markIncomplete(partition);
        three.disks.get(c).losses.markDamaged(partition);
        three.pass(3_000);
        three.disks.values().forEach(disk -> assertTrue(disk.losses.isLost(partition)));
    }
}
