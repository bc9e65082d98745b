package dev.gramme.protocol.controlplane.transition;

import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.Message;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Data and hints after a transition in which n4 joins the ring of n1, n2 and n3. */
class DataAfterTransitionTest {
    private final TransitionCluster four = TransitionCluster.of(4, 3);
    private final MiniCluster nodes = four.nodes;
    private final NodeId joiningNode = four.id(4);

    private Key startTransition() {
        four.propose(nodes.ids);
        four.setPhaseOfAll(Phase.PREPARED, true);
        return four.movingKey(joiningNode, null);
    }

    private NodeId formerOwner(Key key) {
        int partition = four.settled.partitionOf(key);
        return four.settled.owners(partition).stream()
                .filter(n -> !four.target().owns(n, partition))
                .findFirst()
                .orElseThrow();
    }

    private void completeTransition() {
        nodes.pass(200);
        BitSet all = four.gainedPartitions(joiningNode);
        for (Phase phase : List.of(Phase.RECEIVED, Phase.LOCKED, Phase.READY)) {
            nodes.ids.forEach(id -> four.setPhase(id, phase, true, id.equals(joiningNode) ? all : new BitSet()));
        }
        four.settle();
    }

    private long actorOf(NodeId node) {
        return nodes.disks.get(node).actor;
    }

    @Test
    void a_former_owner_drops_the_partition_and_becomes_a_new_actor() {
        nodes.put(four.id(1), Key.of("b", "k"), CausalContext.EMPTY, "v");
        four.propose(nodes.ids);
        Key key = four.movingKey(joiningNode, null);
        nodes.put(four.id(1), key, CausalContext.EMPTY, "moved");
        startTransition();
        NodeId formerOwner = formerOwner(key);
        long actor = actorOf(formerOwner);
        completeTransition();
        assertFalse(nodes.held(formerOwner, key).isEmpty());
        nodes.pass(10);
        assertTrue(nodes.held(formerOwner, key).isEmpty());
        assertNotEquals(actor, actorOf(formerOwner));
        assertEquals(List.of("moved"), texts(nodes.held(joiningNode, key)));
        assertEquals(List.of("moved"), texts(nodes.get(formerOwner, key).versions()));
    }

    @Test
    void nothing_is_dropped_during_a_transition_or_by_a_node_without_a_ring() {
        nodes.put(four.id(1), Key.of("b", "k"), CausalContext.EMPTY, "v");
        Key key = startTransition();
        nodes.put(four.id(1), key, CausalContext.EMPTY, "both");
        nodes.pass(200);
        assertEquals(List.of("both"), texts(nodes.held(joiningNode, key)));
        nodes.topologies.put(joiningNode, Topologies.settled(Ring.empty(four.settled.partitions(), 3)));
        nodes.start(joiningNode);
        nodes.pass(200);
        assertEquals(List.of("both"), texts(nodes.held(joiningNode, key)));
    }

    @Test
    void a_restarted_node_drops_the_remains_of_a_withdrawn_transition() {
        Key key = startTransition();
        nodes.put(four.id(1), key, CausalContext.EMPTY, "v");
        nodes.pass(200);
        four.withdraw();
        nodes.topologies.put(joiningNode, Topologies.of(9, four.settled, four.proposal, null, false, new BitSet()));
        nodes.start(joiningNode);
        nodes.pass(10);
        assertTrue(nodes.held(joiningNode, key).isEmpty());
        assertEquals(List.of("v"), texts(nodes.held(firstOwner(key), key)));
    }

    private NodeId firstOwner(Key key) {
        return four.settled.owners(four.settled.partitionOf(key)).get(0);
    }

    @Test
    void a_former_owner_delivers_hints_that_point_to_its_state_before_it_drops_the_state() {
        Key key = startTransition();
        NodeId formerOwner = formerOwner(key);
        four.withdraw();
        four.setPhaseOfAll(null, false);
        NodeId absent = four.settled.owners(four.settled.partitionOf(key)).stream()
                .filter(n -> !n.equals(formerOwner))
                .findFirst()
                .orElseThrow();
        nodes.down(absent);
        PutCommand command = nodes.command(key, CausalContext.EMPTY, "missed");
        nodes.deliver(
                four.id(2).equals(formerOwner) ? four.id(1) : four.id(2),
                formerOwner,
                new Message.CoordinatePut(77, command, PurgeFence.NONE, 0));
        assertEquals(VersionSet.EMPTY, nodes.disks.get(formerOwner).hint(key, absent), "a pointer");
        startTransition();
        completeTransition();
        nodes.pass(1_000);
        assertFalse(nodes.held(formerOwner, key).isEmpty(), "a hint still points to it");
        nodes.heal();
        nodes.pass(1_000);
        assertEquals(List.of("missed"), texts(nodes.held(absent, key)));
        assertNull(nodes.disks.get(formerOwner).hint(key, absent));
        assertTrue(nodes.held(formerOwner, key).isEmpty());
    }

    @Test
    void an_owner_that_regains_a_partition_writes_as_an_actor_that_covers_no_earlier_write() {
        Key key = startTransition();
        completeTransition();
        nodes.deliver(
                four.id(1),
                joiningNode,
                new Message.CoordinatePut(5, nodes.command(key, CausalContext.EMPTY, "old"), PurgeFence.NONE, 0));
        nodes.pass(100);
        assertEquals(List.of("old"), texts(nodes.held(joiningNode, key)));
        four.propose(List.of(four.id(1), four.id(2), four.id(3)));
        nodes.ids.forEach(id -> four.setPhase(id, Phase.PREPARED, true, new BitSet()));
        nodes.pass(200);
        four.settle();
        nodes.pass(100);
        assertTrue(nodes.held(joiningNode, key).isEmpty());
        four.propose(nodes.ids);
        four.setPhaseOfAll(Phase.PREPARED, false);
        assertTrue(four.target().owns(joiningNode, four.target().partitionOf(key)));
        nodes.deliver(
                four.id(1),
                joiningNode,
                new Message.CoordinatePut(6, nodes.command(key, CausalContext.EMPTY, "new"), PurgeFence.NONE, 0));
        nodes.pass(100);
        assertEquals(List.of("new"), texts(nodes.held(joiningNode, key)), "it has not taken the rest over yet");
        assertEquals(List.of("new", "old"), texts(nodes.get(four.id(1), key).versions()));
        four.setPhaseOfAll(Phase.PREPARED, true);
        nodes.pass(200);
        assertEquals(List.of("new", "old"), texts(nodes.held(joiningNode, key)));
    }

    @Test
    void a_hint_for_a_leaving_owner_also_reaches_its_successor() {
        TransitionCluster six = TransitionCluster.of(6, 5);
        six.propose(six.nodes.ids);
        Key key = six.movingKey(six.id(6), null);
        int partition = six.settled.partitionOf(key);
        NodeId formerOwner = six.settled.owners(partition).stream()
                .filter(n -> !six.target().owns(n, partition))
                .findFirst()
                .orElseThrow();
        six.nodes.down(formerOwner);
        six.nodes.put(
                six.settled.owners(partition).get(0).equals(formerOwner)
                        ? six.settled.owners(partition).get(1)
                        : six.settled.owners(partition).get(0),
                key,
                CausalContext.EMPTY,
                "hinted");
        assertEquals(1, six.nodes.hints());
        six.setPhaseOfAll(Phase.PREPARED, true);
        six.nodes.lost = f -> f.message() instanceof Message.PartitionRequest
                || f.to().equals(formerOwner)
                || f.from().equals(formerOwner);
        six.nodes.pass(200);
        six.nodes.lost = f -> f.message() instanceof Message.PartitionRequest;
        six.nodes.publish(formerOwner, Liveness.UP);
        six.nodes.pass(300);
        assertEquals(List.of("hinted"), texts(six.nodes.held(formerOwner, key)));
        assertEquals(0, six.nodes.hints());
        assertEquals(
                List.of("hinted"),
                texts(six.nodes.held(six.id(6), key)),
                "the hint alone brought it, because no partition was transferred");
    }

    @Test
    void a_hint_for_a_removed_owner_reaches_all_present_owners() {
        TransitionCluster five = TransitionCluster.of(5, 4);
        List<NodeId> staying = List.of(five.id(1), five.id(2), five.id(3), five.id(5));
        NodeId gone = five.id(4);
        five.propose(staying, gone);
        Key key = five.movingKey(five.id(5), gone);
        int partition = five.settled.partitionOf(key);
        NodeId fallback = five.nodes.nonOwner(key).equals(five.id(5))
                ? staying.stream()
                        .filter(n -> !five.settled.owns(n, partition) && !n.equals(five.id(5)))
                        .findFirst()
                        .orElseThrow()
                : five.nodes.nonOwner(key);
        five.nodes.down(gone);
        five.nodes.lost = f -> f.message() instanceof Message.ReplicaPut put && put.hintFor() == null;
        NodeId at = five.settled.owners(partition).stream()
                .filter(n -> !n.equals(gone))
                .findFirst()
                .orElseThrow();
        five.nodes.send(at, five.nodes.command(key, CausalContext.EMPTY, "only hinted"));
        five.nodes.pass(100);
        assertEquals(
                List.of("only hinted"), texts(five.nodes.disks.get(fallback).hint(key, gone)));
        five.proposal = five.propose(staying, gone);
        for (NodeId node : staying) {
            five.setPhase(node, Phase.READY, true, five.gainedPartitions(node));
        }
        five.settle();
        five.nodes.disks.get(at).owned.clear();
        five.nodes.lost = f -> f.from().equals(gone) || f.to().equals(gone);
        five.nodes.pass(2_000);
        assertNull(five.nodes.disks.get(fallback).hint(key, gone));
        for (NodeId owner : five.settled.owners(partition)) {
            assertEquals(List.of("only hinted"), texts(five.nodes.held(owner, key)), owner.name());
        }
        assertEquals(0, five.nodes.hints());
    }

    @Test
    void a_former_owner_turns_a_pointing_hint_into_a_state_when_it_gets_more_to_deliver() {
        Key key = startTransition();
        NodeId formerOwner = formerOwner(key);
        four.withdraw();
        four.setPhaseOfAll(null, false);
        NodeId absent = four.settled.owners(four.settled.partitionOf(key)).stream()
                .filter(n -> !n.equals(formerOwner))
                .findFirst()
                .orElseThrow();
        NodeId other = nodes.ids.stream()
                .filter(n -> !n.equals(formerOwner) && !n.equals(absent) && !n.equals(joiningNode))
                .findFirst()
                .orElseThrow();
        nodes.down(absent);
        nodes.deliver(
                other,
                formerOwner,
                new Message.CoordinatePut(77, nodes.command(key, CausalContext.EMPTY, "first"), PurgeFence.NONE, 0));
        startTransition();
        completeTransition();
        PutCommand more = nodes.command(key, CausalContext.EMPTY, "second");
        nodes.deliver(formerOwner, other, new Message.CoordinatePut(78, more, PurgeFence.NONE, 0));
        VersionSet second = nodes.held(other, key);
        nodes.deliver(other, formerOwner, new Message.ReplicaPut(99, key, second, absent, PurgeFence.NONE));
        assertEquals(
                List.of("first", "second"), texts(nodes.disks.get(formerOwner).hint(key, absent)));
        nodes.heal();
        nodes.pass(1_000);
        assertEquals(List.of("first", "second"), texts(nodes.held(absent, key)));
        assertEquals(0, nodes.hints());
    }

    @Test
    void a_full_disk_drops_what_it_has_received_of_a_withdrawn_change() {
        MemoryDisk disk = nodes.disks.get(joiningNode);
        for (int p = 0; p < four.settled.partitions(); p++) {
            disk.losses.markIncomplete(p);
        }
        nodes.lost = f -> f.message() instanceof Message.TransferRequest;
        Key key = startTransition();
        nodes.put(four.id(1), key, CausalContext.EMPTY, "v");
        nodes.pass(200);
        assertEquals(List.of("v"), texts(nodes.held(joiningNode, key)));
        disk.writable = false;
        four.withdraw();
        four.setPhaseOfAll(null, false);
        nodes.pass(100);
        assertTrue(nodes.held(joiningNode, key).isEmpty());
        assertEquals(List.of("v"), texts(nodes.held(firstOwner(key), key)));
    }
}
