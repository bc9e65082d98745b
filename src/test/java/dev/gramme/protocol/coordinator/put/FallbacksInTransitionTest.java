package dev.gramme.protocol.coordinator.put;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Writes during a transition while most owners are down. n4 joins the ring of n1, n2 and n3, and replaces one of them
 * in each partition.
 */
class FallbacksInTransitionTest {
    private final TransitionCluster four = TransitionCluster.of(4, 3);
    private final MiniCluster nodes = four.nodes;
    private final NodeId joiningNode = four.id(4);
    private final Key key = startTransition();
    private final int partition = four.settled.partitionOf(key);
    private final List<NodeId> stayingOwners = four.settled.owners(partition).stream()
            .filter(n -> four.target().owns(n, partition))
            .toList();
    private final NodeId formerOwner = four.settled.owners(partition).stream()
            .filter(n -> !four.target().owns(n, partition))
            .findFirst()
            .orElseThrow();

    private Key startTransition() {
        four.propose(nodes.ids);
        four.setPhaseOfAll(Phase.PREPARED, true);
        return four.movingKey(joiningNode, null);
    }

    private PutOutcome put(NodeId at, int w, boolean strict) {
        PutCommand command = nodes.command(key, CausalContext.EMPTY, "v");
        return nodes.put(at, with(command, options(0, w, strict, 1_000)));
    }

    @Test
    void the_joining_node_and_one_old_owner_satisfy_w_2_at_any_coordinator() {
        nodes.down(formerOwner);
        nodes.down(stayingOwners.get(1));
        for (NodeId at : List.of(joiningNode, stayingOwners.get(0))) {
            PutOutcome.Written written = assertInstanceOf(PutOutcome.Written.class, put(at, 2, false));
            assertEquals(2, written.acks(), "two nodes, although they count for more owners");
            assertEquals(2, written.hints());
        }
        assertEquals(2, nodes.count(MetricEvent.OWNER_ASKED_AS_FALLBACK));
        assertTrue(
                nodes.disks.get(joiningNode).hint(key, stayingOwners.get(1)).isEmpty(),
                "a hint that points to its own replica");
        PutOutcome.Failed strict = assertInstanceOf(PutOutcome.Failed.class, put(stayingOwners.get(0), 2, true));
        assertEquals(Failure.UNAVAILABLE, strict.failure());
        PutOutcome.Failed three = assertInstanceOf(PutOutcome.Failed.class, put(stayingOwners.get(0), 3, false));
        assertEquals("only 2 of the 3 nodes that w=3 needs can be reached", three.detail());
    }

    @Test
    void one_old_and_one_new_owner_satisfy_w_2_and_all_owners_get_the_write() {
        stayingOwners.forEach(nodes::down);
        assertInstanceOf(PutOutcome.Written.class, put(formerOwner, 2, false));
        assertEquals(2, nodes.hints(), "each replaces one of the two that are down");
        nodes.heal();
        nodes.pass(2_000);
        for (NodeId node : nodes.ids) {
            assertEquals(List.of("v"), texts(nodes.held(node, key)), node.name());
        }
        assertEquals(0, nodes.hints());
    }

    @Test
    void a_joining_node_keeps_its_state_after_a_withdrawal_until_its_hints_are_delivered() {
        stayingOwners.forEach(nodes::down);
        assertInstanceOf(PutOutcome.Written.class, put(joiningNode, 2, false));
        four.withdraw();
        four.setPhaseOfAll(null, false);
        four.proposal = null;
        four.setPhaseOfAll(null, false);
        nodes.pass(1_000);
        assertEquals(List.of("v"), texts(nodes.held(joiningNode, key)), "its hint points to this state");
        nodes.heal();
        nodes.pass(2_000);
        assertEquals(0, nodes.hints());
        for (NodeId owner : four.settled.owners(partition)) {
            assertEquals(List.of("v"), texts(nodes.held(owner, key)), owner.name());
        }
        assertEquals(VersionSet.EMPTY, nodes.held(joiningNode, key));
    }

    @Test
    void a_write_that_only_the_joining_node_has_survives_a_withdrawal() {
        NodeId absent = stayingOwners.get(0);
        nodes.down(absent);
        // The former owner is asked to keep a hint for the same owner, but no request arrives.
        nodes.lost = flight -> true;
        PutCommand command = nodes.command(key, CausalContext.EMPTY, "v");
        long request = nodes.send(joiningNode, with(command, options(0, 1, false, 5_000)));
        while (!nodes.puts.containsKey(request)) {
            nodes.pass(10);
        }
        assertInstanceOf(PutOutcome.Written.class, nodes.puts.get(request));
        assertNotNull(nodes.disks.get(joiningNode).hint(key, absent), "its replica counted for the absent owner");

        four.withdraw();
        four.setPhaseOfAll(null, false);
        four.proposal = null;
        four.setPhaseOfAll(null, false);
        nodes.pass(100);
        assertEquals(List.of("v"), texts(nodes.held(joiningNode, key)), "no other disk has the write");

        nodes.heal();
        nodes.pass(5_000);
        assertEquals(List.of("v"), texts(nodes.held(absent, key)));
    }

    @Test
    void one_old_and_one_new_owner_each_replace_a_silent_owner_of_both_rings() {
        nodes.silentlyDown(stayingOwners.get(1));

        for (NodeId at : List.of(stayingOwners.get(0), formerOwner)) {
            PutOutcome.Written written = assertInstanceOf(PutOutcome.Written.class, put(at, 3, false), at.name());
            assertEquals(3, written.acks());
        }
    }

    @Test
    void a_put_without_a_responding_fallback_is_indeterminate_and_reaches_all_owners_later() {
        stayingOwners.forEach(nodes::down);
        nodes.silentlyDown(joiningNode);
        assertInstanceOf(PutOutcome.Indeterminate.class, put(formerOwner, 2, false));
        nodes.pass(2_000);
        nodes.heal();
        nodes.pass(2_000);
        for (NodeId node : nodes.ids) {
            assertEquals(List.of("v"), texts(nodes.held(node, key)), node.name());
        }
    }

    @Test
    void one_fallback_replaces_a_leaving_owner_and_its_successor_and_both_get_the_write() {
        TransitionCluster six = TransitionCluster.of(6, 5);
        six.propose(six.nodes.ids);
        six.setPhaseOfAll(Phase.PREPARED, true);
        NodeId gainer = six.id(6);
        Key moving = six.movingKey(gainer, null);
        int p = six.settled.partitionOf(moving);
        List<NodeId> owners = six.settled.owners(p);
        NodeId leavingNode = owners.stream()
                .filter(n -> !six.target().owns(n, p))
                .findFirst()
                .orElseThrow();
        six.nodes.down(leavingNode);
        six.nodes.down(gainer);
        List<NodeId> others = six.nodes.ids.stream()
                .filter(n -> !n.equals(gainer) && !owners.contains(n))
                .toList();
        six.nodes.down(others.get(1));
        PutCommand command = six.nodes.command(moving, CausalContext.EMPTY, "v");
        NodeId at =
                owners.stream().filter(n -> !n.equals(leavingNode)).findFirst().orElseThrow();
        PutOutcome.Written written = assertInstanceOf(
                PutOutcome.Written.class, six.nodes.put(at, with(command, options(0, 3, false, 1_000))));
        assertEquals(3, written.acks());
        assertEquals(List.of("v"), texts(six.nodes.disks.get(others.get(0)).hint(moving, leavingNode)));
        six.nodes.disks.get(at).hints.clear();
        six.nodes.heal();
        six.nodes.pass(2_000);
        assertEquals(List.of("v"), texts(six.nodes.held(leavingNode, moving)));
        assertEquals(List.of("v"), texts(six.nodes.held(gainer, moving)), "by the hint for whose place it takes");
    }

    @Test
    void a_node_that_has_left_can_still_deliver_its_hints() {
        TransitionCluster five = TransitionCluster.of(5, 5);
        NodeId leavingNode = five.id(5);
        Key kept = notOwnedBy(leavingNode, five);
        NodeId absent = five.nodes.owners(kept).get(0);
        NodeId at = five.nodes.owners(kept).get(1);
        five.nodes.down(absent);
        five.nodes.deliver(
                at,
                leavingNode,
                new Message.ReplicaPut(1, kept, stateOf(five.nodes, at, kept), absent, PurgeFence.NONE));
        five.nodes.disks.forEach((id, disk) -> {
            if (!id.equals(leavingNode)) {
                disk.hints.clear();
                disk.owned.clear();
            }
        });
        five.propose(five.nodes.ids.subList(0, 4));
        five.settle();
        five.nodes.heal();
        List<Message> sent = new ArrayList<>();
        five.nodes.lost = f -> f.from().equals(leavingNode) && !sent.add(f.message());
        five.nodes.pass(2_000);
        List<NodeId> named = sent.stream()
                .filter(Message.ReplicaPut.class::isInstance)
                .map(m -> ((Message.ReplicaPut) m).hintFor())
                .toList();
        assertFalse(named.isEmpty());
        assertTrue(
                five.settled.owners(five.settled.partitionOf(kept)).containsAll(named),
                "a hint names each owner: " + named);
        assertEquals(List.of("v"), texts(five.nodes.held(absent, kept)), "delivered by " + leavingNode);
        assertEquals(0, five.nodes.hints());
    }

    private static Key notOwnedBy(NodeId node, TransitionCluster cluster) {
        for (int i = 0; ; i++) {
            Key key = Key.of("b", "kept" + i);
            if (!cluster.settled.owns(node, cluster.settled.partitionOf(key))) {
                return key;
            }
        }
    }

    private static VersionSet stateOf(MiniCluster nodes, NodeId at, Key key) {
        nodes.put(at, key, CausalContext.EMPTY, "v");
        return nodes.held(at, key);
    }

    @Test
    void a_node_whose_join_was_withdrawn_becomes_empty_although_an_owner_stays_down() {
        nodes.down(stayingOwners.get(0));
        assertInstanceOf(PutOutcome.Written.class, put(stayingOwners.get(1), 2, false));
        assertFalse(nodes.disks.get(joiningNode).counts().isEmpty(), "it keeps a hint for the absent owner");
        four.withdraw();
        four.setPhaseOfAll(null, false);
        four.proposal = null;
        four.setPhaseOfAll(null, false);
        nodes.pass(2_000);
        assertFalse(nodes.disks.get(joiningNode).counts().isEmpty(), "the owner may be back in a moment");
        nodes.pass(10_000);
        assertTrue(nodes.disks.get(joiningNode).counts().isEmpty());
        assertTrue(nodes.held(joiningNode, key).isEmpty());
    }
}
