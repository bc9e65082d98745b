package dev.gramme.protocol.coordinator.put;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.Vote;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Members begin and end a transition one after the other. For a moment a put goes to owners that do not know yet that
 * they are owners, or that know already that they no longer are.
 */
class PutsAtTransitionEdgesTest {
    private static PutOutcome put(TransitionCluster ring, NodeId at, Key key, int w, boolean strict) {
        PutCommand command = ring.nodes.command(key, CausalContext.EMPTY, "v");
        return ring.nodes.put(at, with(command, options(0, w, strict, 1_000)));
    }

    /** Brings all nodes to READY. */
    private static void readyToEnd(TransitionCluster ring, List<NodeId> staying) {
        ring.propose(staying);
        ring.setPhaseOfAll(Phase.PREPARED, true);
        ring.nodes.pass(500);
        for (Phase phase : List.of(Phase.RECEIVED, Phase.LOCKED, Phase.READY)) {
            ring.nodes.ids.forEach(id -> ring.setPhase(id, phase, true, ring.gainedPartitions(id)));
        }
    }

    private static void end(TransitionCluster ring, NodeId node) {
        ring.nodes.setTopology(
                node, Topologies.of(ring.nextEpoch(node), ring.target(), null, null, false, new BitSet()));
    }

    private static void assertHeldByAllNewOwners(TransitionCluster ring, Key key) {
        for (NodeId owner : ring.target().owners(ring.settled.partitionOf(key))) {
            assertEquals(List.of("v"), texts(ring.nodes.held(owner, key)), owner.name());
        }
    }

    @Test
    void a_put_succeeds_when_the_leaving_nodes_have_settled_before_its_coordinator() {
        TransitionCluster five = TransitionCluster.of(5, 5);
        readyToEnd(five, five.nodes.ids.subList(2, 5));
        end(five, five.id(1));
        end(five, five.id(2));
        Key key = ownedBy(five, five.id(1), five.id(2));
        assertInstanceOf(PutOutcome.Written.class, put(five, five.id(3), key, 0, false));
        assertHeldByAllNewOwners(five, key);
    }

    @Test
    void a_strict_put_with_w_3_succeeds_when_the_leaving_node_has_settled_first() {
        TransitionCluster four = TransitionCluster.of(4, 4);
        readyToEnd(four, four.nodes.ids.subList(0, 3));
        end(four, four.id(4));
        Key key = four.movingKey(null, four.id(4));
        assertInstanceOf(PutOutcome.Written.class, put(four, four.id(1), key, 3, true));
        assertHeldByAllNewOwners(four, key);
        assertEquals(0, four.nodes.hints(), "no owner lacks the write");
    }

    @Test
    void a_put_through_the_leaving_node_succeeds_when_all_others_have_settled() {
        TransitionCluster four = TransitionCluster.of(4, 4);
        readyToEnd(four, four.nodes.ids.subList(0, 3));
        four.nodes.ids.subList(0, 3).forEach(id -> end(four, id));
        Key key = four.movingKey(null, four.id(4));
        assertInstanceOf(PutOutcome.Written.class, put(four, four.id(4), key, 3, true));
        assertHeldByAllNewOwners(four, key);
    }

    @Test
    void a_coordinator_that_becomes_an_owner_during_a_put_keeps_the_version_in_its_later_hints() {
        TransitionCluster five = TransitionCluster.of(5, 5);
        MiniCluster nodes = five.nodes;
        Key key = Key.of("b", "key");
        int partition = five.settled.partitionOf(key);
        List<NodeId> walk = nodes.view().walk(partition);
        List<NodeId> owners = nodes.owners(key);
        NodeId coordinator = walk.get(3);
        owners.forEach(nodes::down);
        nodes.silentlyDown(walk.get(4));
        nodes.send(coordinator, with(nodes.command(key, CausalContext.EMPTY, "v"), options(0, 2, false, 5_000)));
        nodes.pass(10);
        assertEquals(2, nodes.hints(), "the silent fallback is expected to keep the third hint");

        five.proposeReplicas(5);
        five.setPhase(coordinator, Phase.PREPARED, false, new BitSet());
        nodes.pass(2_000);

        for (NodeId owner : owners) {
            assertEquals(List.of("v"), texts(nodes.disks.get(coordinator).hint(key, owner)), owner.name());
        }
    }

    @Test
    void a_former_owner_that_lost_its_disk_still_counts_while_old_owners_are_read_from() {
        TransitionCluster five = TransitionCluster.of(5, 5);
        five.propose(five.nodes.ids.subList(2, 5));
        five.setPhaseOfAll(Phase.PREPARED, true);
        Key key = ownedBy(five, five.id(1), five.id(2));
        Ring nobodys = Ring.empty(five.settled.partitions(), five.settled.replicas());
        five.nodes.setTopology(five.id(1), Topologies.settled(nobodys));
        five.nodes.silentlyDown(five.id(2));
        PutOutcome outcome = put(five, five.id(3), key, 2, true);
        assertInstanceOf(
                PutOutcome.Indeterminate.class,
                outcome,
                "only one old owner has the write, and reads ask the old owners");
    }

    @Test
    void a_put_waits_for_new_owners_that_learn_of_the_transition_after_its_coordinator() {
        TransitionCluster five = TransitionCluster.of(5, 5);
        five.propose(five.nodes.ids.subList(0, 3));
        Key key = movingTwoPlaces(five);
        NodeId stayingOwner = stayingOwners(five, key).get(0);
        five.setPhase(stayingOwner, null, false, new BitSet());
        PutCommand command = five.nodes.command(key, CausalContext.EMPTY, "v");
        long request = five.nodes.send(stayingOwner, with(command, options(0, 2, true, 2_000)));
        // Longer than a put waits for a silent replica.
        five.nodes.pass(700);
        five.setPhaseOfAll(Phase.PREPARED, false);
        five.nodes.pass(200);
        assertInstanceOf(PutOutcome.Written.class, five.nodes.puts.get(request));
    }

    @Test
    void a_put_waits_for_joining_nodes_that_learn_of_the_transition_after_its_coordinator() {
        TransitionCluster five = TransitionCluster.of(5, 3);
        five.propose(five.nodes.ids);
        Key key = movingTwoPlaces(five);
        NodeId stayingOwner = stayingOwners(five, key).get(0);
        five.nodes.ids.subList(0, 3).forEach(id -> five.setPhase(id, null, false, new BitSet()));
        PutCommand command = five.nodes.command(key, CausalContext.EMPTY, "v");
        long request = five.nodes.send(stayingOwner, with(command, options(0, 2, false, 1_000)));
        five.nodes.pass(20);
        five.setPhaseOfAll(Phase.PREPARED, false);
        five.nodes.pass(300);
        assertInstanceOf(PutOutcome.Written.class, five.nodes.puts.get(request));
    }

    @Test
    void a_put_ends_at_its_deadline_if_the_new_owners_never_learn_of_the_transition() {
        TransitionCluster five = TransitionCluster.of(5, 5);
        five.propose(five.nodes.ids.subList(0, 3));
        Key key = movingTwoPlaces(five);
        NodeId stayingOwner = stayingOwners(five, key).get(0);
        five.setPhase(stayingOwner, null, false, new BitSet());
        assertInstanceOf(PutOutcome.Indeterminate.class, put(five, stayingOwner, key, 2, true));
        assertEquals(0, five.nodes.planes.get(stayingOwner).requestsInFlight());
    }

    @Test
    void a_put_that_waits_for_former_owners_succeeds_when_its_coordinator_settles() {
        TransitionCluster five = TransitionCluster.of(5, 5);
        readyToEnd(five, five.nodes.ids.subList(2, 5));
        Key key = ownedBy(five, five.id(1), five.id(2));
        five.nodes.silentlyDown(five.id(1));
        five.nodes.silentlyDown(five.id(2));
        long request = five.nodes.send(five.id(3), five.nodes.command(key, CausalContext.EMPTY, "v"));
        assertNull(five.nodes.puts.get(request));
        end(five, five.id(3));
        assertInstanceOf(PutOutcome.Written.class, five.nodes.puts.get(request));
        assertEquals(0, five.nodes.hints(), "former owners need no hints");
    }

    @Test
    void a_put_outlasts_former_owners_that_are_known_to_be_down_before_its_coordinator_settles() {
        TransitionCluster five = TransitionCluster.of(5, 5);
        readyToEnd(five, five.nodes.ids.subList(2, 5));
        Key key = ownedBy(five, five.id(1), five.id(2));
        NodeId coordinator = stayingOwners(five, key).getFirst();
        List<NodeId> leaving = five.nodes.ids.subList(0, 2);
        leaving.forEach(five.nodes::silentlyDown);
        PutCommand command = five.nodes.command(key, CausalContext.EMPTY, "v");
        long request = five.nodes.send(coordinator, with(command, options(0, 2, true, 1_000)));

        leaving.forEach(five.nodes::down);
        end(five, coordinator);

        assertInstanceOf(PutOutcome.Written.class, five.nodes.puts.get(request));
    }

    @Test
    void a_put_that_waits_for_new_owners_succeeds_when_the_transition_is_withdrawn() {
        TransitionCluster five = TransitionCluster.of(5, 3);
        five.propose(five.nodes.ids);
        Key key = movingTwoPlaces(five);
        NodeId stayingOwner = stayingOwners(five, key).get(0);
        five.nodes.ids.subList(0, 3).forEach(id -> five.setPhase(id, null, false, new BitSet()));
        PutCommand command = five.nodes.command(key, CausalContext.EMPTY, "v");
        long request = five.nodes.send(stayingOwner, with(command, options(0, 2, true, 1_000)));
        five.nodes.pass(50);
        assertNull(five.nodes.puts.get(request));
        five.withdraw();
        five.setPhase(stayingOwner, null, false, new BitSet());
        assertInstanceOf(PutOutcome.Written.class, five.nodes.puts.get(request));
    }

    @Test
    void a_node_that_was_asked_as_a_new_owner_becomes_a_fallback_when_the_transition_is_withdrawn() {
        TransitionCluster four = TransitionCluster.of(4, 4);
        four.propose(four.nodes.ids.subList(0, 3));
        Key key = four.movingKey(null, four.id(4));
        stayingOwners(four, key).forEach(four.nodes::silentlyDown);
        four.setPhase(four.id(4), null, false, new BitSet());
        PutCommand command = four.nodes.command(key, CausalContext.EMPTY, "v");
        long request = four.nodes.send(four.id(4), with(command, options(0, 2, false, 5_000)));
        four.nodes.pass(50);
        assertNull(four.nodes.puts.get(request));

        four.withdraw();
        four.setPhase(four.id(4), null, false, new BitSet());
        four.nodes.pass(5_000);

        assertInstanceOf(PutOutcome.Written.class, four.nodes.puts.get(request));
    }

    @Test
    void a_put_begun_under_an_outdated_ring_does_not_count_unfilled_places() {
        TransitionCluster five = TransitionCluster.of(5, 4);
        five.propose(five.nodes.ids);
        Key key = five.movingKey(five.id(5), null);
        List<NodeId> stayingOwners = stayingOwners(five, key);
        five.nodes.owners(key).stream()
                .filter(owner -> !owner.equals(stayingOwners.get(0)))
                .forEach(five.nodes::silentlyDown);
        PutCommand command = five.nodes.command(key, CausalContext.EMPTY, "v");
        long request = five.nodes.send(stayingOwners.get(0), with(command, options(0, 2, true, 1_000)));
        end(five, stayingOwners.get(0));
        assertNull(five.nodes.puts.get(request), "only its coordinator has it");
        five.nodes.pass(1_100);
        assertInstanceOf(PutOutcome.Indeterminate.class, five.nodes.puts.get(request));
    }

    @Test
    void a_strong_put_succeeds_if_its_proposer_learns_of_a_transition_while_it_waits_for_promises() {
        TransitionCluster four = TransitionCluster.of(4, 4);
        four.nodes.bucket("b", ConflictPolicy.STRONG);
        four.propose(four.nodes.ids.subList(0, 3));
        Key key = ownedBy(four, four.id(1), four.id(2), four.id(3));
        List<NodeId> owners = four.nodes.owners(key);
        List<MiniCluster.Flight> promises = new ArrayList<>();
        four.nodes.lost = flight -> flight.message() instanceof Vote && promises.add(flight);
        PutCommand command = four.nodes.command(key, CausalContext.EMPTY, "v").withMode(Preconditions.NONE);
        long request = four.nodes.send(owners.getFirst(), with(command, options(2, 2, true, 1_000)));

        four.setPhase(owners.getFirst(), null, false, new BitSet());
        four.nodes.heal();
        promises.forEach(promise -> four.nodes.deliver(promise.from(), promise.to(), promise.message()));
        four.nodes.pass(300);

        assertInstanceOf(PutOutcome.Written.class, four.nodes.puts.get(request));
    }

    @Test
    void a_strong_put_that_waits_for_new_owners_succeeds_when_the_transition_is_withdrawn() {
        TransitionCluster five = TransitionCluster.of(5, 5);
        five.nodes.bucket("b", ConflictPolicy.STRONG);
        five.propose(five.nodes.ids.subList(2, 5));
        Key key = movingTwoPlaces(five);
        NodeId proposer = five.nodes.owners(key).getFirst();
        five.setPhase(proposer, null, false, new BitSet());
        five.nodes.ids.stream()
                .filter(id -> !five.nodes.owners(key).contains(id))
                .forEach(five.nodes::silentlyDown);
        PutCommand command = five.nodes.command(key, CausalContext.EMPTY, "v").withMode(Preconditions.NONE);
        long request = five.nodes.send(proposer, with(command, options(2, 2, true, 1_000)));
        five.nodes.pass(50);
        assertNull(five.nodes.puts.get(request));

        five.withdraw();
        five.setPhase(proposer, null, false, new BitSet());
        five.nodes.pass(300);

        assertInstanceOf(PutOutcome.Written.class, five.nodes.puts.get(request));
    }

    private static Key ownedBy(TransitionCluster ring, NodeId... owners) {
        for (int i = 0; ; i++) {
            Key key = Key.of("b", "k" + i);
            if (ring.nodes.owners(key).containsAll(List.of(owners))) {
                return key;
            }
        }
    }

    /** A key that keeps only one of its three owners. */
    private static Key movingTwoPlaces(TransitionCluster ring) {
        for (int i = 0; ; i++) {
            Key key = Key.of("b", "k" + i);
            if (stayingOwners(ring, key).size() == 1) {
                return key;
            }
        }
    }

    private static List<NodeId> stayingOwners(TransitionCluster ring, Key key) {
        int partition = ring.settled.partitionOf(key);
        return ring.settled.owners(partition).stream()
                .filter(owner -> ring.target().owns(owner, partition))
                .toList();
    }
}
