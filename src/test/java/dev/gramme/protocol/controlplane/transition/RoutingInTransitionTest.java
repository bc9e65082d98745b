package dev.gramme.protocol.controlplane.transition;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.PreferenceList;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Which nodes a request asks during a transition, and how many must answer. n4 joins the ring of n1, n2 and n3, and
 * replaces one of them in each partition.
 */
class RoutingInTransitionTest {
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

    private List<NodeId> stayingOwners(Key key) {
        int partition = four.settled.partitionOf(key);
        return four.settled.owners(partition).stream()
                .filter(n -> four.target().owns(n, partition))
                .toList();
    }

    private PutOutcome put(NodeId at, Key key, int w, boolean strict) {
        PutCommand command = nodes.command(key, CausalContext.EMPTY, "v");
        return nodes.put(at, with(command, options(0, w, strict, 1_000)));
    }

    @Test
    void a_write_goes_to_the_owners_by_either_ring() {
        Key key = startTransition();
        assertInstanceOf(PutOutcome.Written.class, put(four.id(1), key, 2, true));
        for (NodeId node : nodes.ids) {
            assertEquals(List.of("v"), texts(nodes.held(node, key)), node.name());
        }
    }

    @Test
    void w_of_the_old_owners_alone_are_not_enough() {
        Key key = startTransition();
        NodeId stayingOwner = stayingOwners(key).get(0);
        nodes.silentlyDown(joiningNode);
        nodes.silentlyDown(stayingOwners(key).get(1));
        PutOutcome.Indeterminate fewer =
                assertInstanceOf(PutOutcome.Indeterminate.class, put(stayingOwner, key, 2, true));
        assertEquals(1, fewer.acks(), "two of the old owners, one of the new");
        assertTrue(fewer.detail().contains("of the old or of the new owners"), fewer.detail());
    }

    @Test
    void w_of_the_new_owners_alone_are_not_enough() {
        Key key = startTransition();
        NodeId stayingOwner = stayingOwners(key).get(0);
        nodes.silentlyDown(formerOwner(key));
        nodes.silentlyDown(stayingOwners(key).get(1));
        assertInstanceOf(PutOutcome.Indeterminate.class, put(stayingOwner, key, 2, true));
    }

    @Test
    void w_owners_that_are_in_both_rings_are_enough() {
        Key key = startTransition();
        nodes.silentlyDown(joiningNode);
        nodes.silentlyDown(formerOwner(key));
        assertInstanceOf(PutOutcome.Written.class, put(stayingOwners(key).get(0), key, 2, true));
    }

    @Test
    void fallbacks_replace_a_failed_owner_in_both_quorums() {
        TransitionCluster six = TransitionCluster.of(6, 5);
        six.propose(six.nodes.ids);
        six.setPhaseOfAll(Phase.PREPARED, true);
        NodeId gainer = six.id(6);
        Key key = six.movingKey(gainer, null);
        int partition = six.settled.partitionOf(key);
        List<NodeId> both = six.settled.owners(partition).stream()
                .filter(n -> six.target().owns(n, partition))
                .toList();
        both.forEach(six.nodes::down);
        PreferenceList list = six.nodes.view(six.id(1)).forWrites(partition);
        assertEquals(both, list.missing());
        assertEquals(4, list.entries().size(), "two owners and two fallbacks");
        NodeId at = list.entries().get(0).node();
        PutCommand command = six.nodes.command(key, CausalContext.EMPTY, "v");
        assertInstanceOf(PutOutcome.Written.class, six.nodes.put(at, with(command, options(0, 3, false, 1_000))));
        assertEquals(2, six.nodes.hints());
    }

    @Test
    void reads_go_to_the_old_owners_until_the_reader_is_ready_and_then_to_the_new() {
        Key key = startTransition();
        NodeId stayingOwner = stayingOwners(key).get(0);
        int partition = four.settled.partitionOf(key);
        assertFalse(owners(stayingOwner, partition).contains(joiningNode));
        four.setPhase(stayingOwner, Phase.LOCKED, true, new BitSet());
        assertFalse(owners(stayingOwner, partition).contains(joiningNode));
        four.setPhase(stayingOwner, Phase.READY, true, new BitSet());
        assertTrue(owners(stayingOwner, partition).contains(joiningNode));
        assertFalse(owners(stayingOwner, partition).contains(formerOwner(key)));
        assertEquals(
                4,
                nodes.view(stayingOwner).forWrites(partition).primaryCount(),
                "writes go to both rings until the new one is settled");
    }

    @ParameterizedTest
    @CsvSource({", false", "PREPARED, false", "RECEIVED, false", "LOCKED, true", "READY, true"})
    void an_owner_counts_for_a_strict_read_by_the_proposed_ring_only_once_it_is_locked(
            @Nullable Phase phase, boolean counts) {
        Key key = startTransition();
        assertInstanceOf(PutOutcome.Written.class, put(four.id(1), key, 2, true));
        NodeId reader = stayingOwners(key).getFirst();
        four.setPhase(reader, Phase.READY, true, new BitSet());
        four.setPhase(joiningNode, Phase.READY, true, four.gainedPartitions(joiningNode));
        four.setPhase(stayingOwners(key).getLast(), phase, true, new BitSet());

        GetOutcome outcome = nodes.get(reader, key, options(3, 0, true, 1_000));

        assertEquals(counts, outcome instanceof GetOutcome.Read, outcome.toString());
    }

    @ParameterizedTest
    @EnumSource(Phase.class)
    void a_former_owner_answers_by_the_settled_ring_but_never_by_the_proposed_one(Phase phase) {
        Key key = startTransition();
        int partition = four.settled.partitionOf(key);
        NodeId formerOwner = formerOwner(key);
        four.setPhase(formerOwner, phase, true, new BitSet());
        Topology topology = nodes.view(formerOwner).topology();

        assertTrue(topology.mayAnswerFor(formerOwner, partition, four.settled.version()));
        assertFalse(topology.mayAnswerFor(formerOwner, partition, four.target().version()));
    }

    private List<NodeId> owners(NodeId at, int partition) {
        List<NodeId> owners = new ArrayList<>();
        for (PreferenceList.Entry entry : nodes.view(at).forReads(partition).entries()) {
            owners.add(entry.node());
        }
        return owners;
    }

    @Test
    void a_joining_node_forwards_a_put_to_an_owner_that_holds_the_key() {
        Key key = startTransition();
        PutOutcome.Written written = (PutOutcome.Written) put(joiningNode, key, 2, false);
        assertTrue(four.settled.owns(written.coordinator(), four.settled.partitionOf(key)));
    }

    @Test
    void a_node_outside_the_ring_coordinates_nothing_and_says_why() {
        Key key = Key.of("b", "k");
        PutOutcome.Failed put = (PutOutcome.Failed) put(joiningNode, key, 2, false);
        assertEquals(Failure.UNAVAILABLE, put.failure());
        assertTrue(put.detail().contains("not in the ring yet"), put.detail());
        long get = nodes.send(joiningNode, new GetCommand(key, options(0, 0, false, 1_000)));
        assertEquals(Failure.UNAVAILABLE, ((GetOutcome.Failed) nodes.gets.get(get)).failure());
        assertEquals(VersionSet.EMPTY, nodes.held(joiningNode, key));
    }

    @Test
    void a_joining_node_takes_requests_only_when_all_members_know_it() {
        four.propose(nodes.ids);
        four.setPhaseOfAll(Phase.PREPARED, false);
        Key key = Key.of("b", "k");
        assertInstanceOf(PutOutcome.Failed.class, put(joiningNode, key, 2, false));
        assertInstanceOf(PutOutcome.Written.class, put(four.id(1), key, 2, false));
        four.setPhaseOfAll(Phase.PREPARED, true);
        assertInstanceOf(PutOutcome.Written.class, put(joiningNode, key, 2, false));
    }

    @Test
    void requests_of_a_removed_member_are_refused() {
        NodeId gone = four.id(3);
        four.propose(List.of(four.id(1), four.id(2), four.id(4)), gone);
        for (NodeId node : List.of(four.id(1), four.id(2), four.id(4))) {
            four.setPhase(node, Phase.PREPARED, true, new BitSet());
        }
        Key key = Key.of("b", "k");
        assertInstanceOf(PutOutcome.Failed.class, put(joiningNode, key, 3, true));
        List<Message> replies = new ArrayList<>();
        nodes.refused = f -> f.to().equals(gone) && replies.add(f.message());
        VersionSet state = nodes.held(four.id(1), key);
        nodes.deliver(gone, four.id(1), new Message.ReplicaPut(1, key, state, null, PurgeFence.NONE));
        nodes.deliver(gone, four.id(1), new Message.ReplicaGet(2, key, 0));
        PutCommand command = nodes.command(key, CausalContext.EMPTY, "late");
        nodes.deliver(gone, four.id(1), new Message.CoordinatePut(3, command, PurgeFence.NONE, 0));
        assertEquals(ReplicaStatus.NOT_OWNER, ((Message.ReplicaPutReply) replies.get(0)).status());
        assertEquals(ReplicaStatus.NOT_OWNER, ((Message.ReplicaGetReply) replies.get(1)).status());
        assertEquals(
                Failure.UNAVAILABLE,
                ((PutOutcome.Failed) ((Message.CoordinatePutReply) replies.get(2)).outcome()).failure());
        assertEquals(VersionSet.EMPTY, nodes.held(four.id(1), key));
    }

    @Test
    void a_node_that_owns_the_partition_by_no_ring_refuses_the_write() {
        Key key = startTransition();
        NodeId formerOwner = formerOwner(key);
        put(four.id(1), key, 2, false);
        four.settle();
        List<Message> replies = new ArrayList<>();
        nodes.lost = f -> f.message() instanceof Message.ReplicaPutReply && replies.add(f.message());
        VersionSet state = nodes.held(four.id(1), key);
        nodes.deliver(
                four.id(1),
                formerOwner,
                new Message.ReplicaPut(9, Key.of("b", "other"), state, four.id(2), PurgeFence.NONE));
        nodes.deliver(four.id(1), formerOwner, new Message.ReplicaPut(8, key, state, null, PurgeFence.NONE));
        assertEquals(ReplicaStatus.NOT_OWNER, ((Message.ReplicaPutReply) replies.getLast()).status());
    }

    @Test
    void a_plane_has_caught_up_when_all_requests_from_before_are_answered() {
        NodeId at = four.id(1);
        nodes.pass(5);
        assertEquals(List.of(0L), epochs(at), "the first view");
        Key key = Key.of("b", "k");
        nodes.lost = f -> f.message() instanceof Message.ReplicaPut;
        PutCommand command = nodes.command(key, CausalContext.EMPTY, "v");
        long put = nodes.send(at, with(command, options(0, 3, true, 1_000)));
        four.propose(nodes.ids);
        four.setPhase(at, null, false, new BitSet());
        nodes.pass(500);
        assertEquals(List.of(0L), epochs(at), "a put from before is unanswered");
        assertNull(nodes.puts.get(put));
        nodes.send(at, with(nodes.command(key, CausalContext.EMPTY, "w"), options(0, 3, true, 5_000)));
        nodes.pass(600);
        assertInstanceOf(PutOutcome.Indeterminate.class, nodes.puts.get(put));
        assertEquals(List.of(0L, 1L), epochs(at), "a put that began afterwards does not count");
    }

    @Test
    void a_plane_without_requests_has_caught_up_at_once_and_reports_it_once() {
        nodes.pass(5);
        four.propose(nodes.ids);
        four.setPhaseOfAll(null, false);
        nodes.pass(100);
        assertEquals(List.of(0L, 1L), epochs(four.id(2)));
    }

    private List<Long> epochs(NodeId node) {
        return nodes.reports(node, DataEffect.CaughtUp.class).stream()
                .map(DataEffect.CaughtUp::epoch)
                .toList();
    }
}
