package dev.gramme.protocol.controlplane.transition;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.Message;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * n5 joined a ring of four while one member was cut off. An operator excluded that member, the others completed the
 * transition without it, and now it returns. The others answer it, and it does not know the new ring yet.
 */
class RemovedMemberReturnsTest {
    private static final RequestOptions STRICT = options(2, 2, true, 1_000);

    private final TransitionCluster five = TransitionCluster.of(5, 4);
    private final MiniCluster nodes = five.nodes;
    private final Ring old = five.settled;
    private final NodeId joiningNode = five.id(5);
    private Key key = Key.of("b", "k");
    private NodeId former = joiningNode;
    private List<NodeId> both = List.of();

    /** @param isGivenUp whether the returning member is a former owner of the key; otherwise it never owned the key */
    private NodeId endWithoutOne(boolean isGivenUp, Phase... reached) {
        five.propose(nodes.ids);
        five.setPhaseOfAll(Phase.PREPARED, true);
        nodes.pass(500);
        key = five.movingKey(joiningNode, null);
        int partition = old.partitionOf(key);
        List<NodeId> owners = old.owners(partition);
        former = only(owners, owner -> !five.target().owns(owner, partition));
        both = owners.stream().filter(owner -> !owner.equals(former)).toList();
        NodeId givenUp = isGivenUp ? former : only(five.nodes.ids.subList(0, 4), n -> !owners.contains(n));
        for (Phase phase : reached) {
            nodes.ids.forEach(id -> five.setPhase(id, phase, true, five.gainedPartitions(id)));
        }
        if (reached.length == 0) {
            nodes.setTopology(givenUp, Topologies.of(five.nextEpoch(givenUp), old, null, null, false, new BitSet()));
        }
        for (NodeId other : nodes.ids) {
            if (!other.equals(givenUp)) {
                nodes.setTopology(
                        other, Topologies.of(five.nextEpoch(other), five.target(), null, null, false, new BitSet()));
            }
        }
        nodes.pass(100);
        return givenUp;
    }

    private static NodeId only(List<NodeId> nodes, Predicate<NodeId> which) {
        return nodes.stream().filter(which).findFirst().orElseThrow();
    }

    private PutCommand command(String value) {
        return with(nodes.command(key, CausalContext.EMPTY, value), STRICT);
    }

    private void putPast(NodeId missed, NodeId at) {
        nodes.lost = f -> f.to().equals(missed) && f.message() instanceof Message.ReplicaPut;
        assertInstanceOf(PutOutcome.Written.class, nodes.put(at, command("v")));
    }

    private void cut(NodeId from, NodeId to) {
        Predicate<MiniCluster.Flight> before = nodes.lost;
        nodes.lost = f -> before.test(f) || (f.from().equals(from) && f.to().equals(to));
    }

    @Test
    void a_former_owner_does_not_count_for_a_strict_read_of_the_returning_member() {
        NodeId back = endWithoutOne(false, Phase.RECEIVED, Phase.LOCKED);
        putPast(both.get(0), both.get(1));
        cut(back, both.get(1));
        assertInstanceOf(GetOutcome.Failed.class, nodes.get(back, key, STRICT));
        GetOutcome.Read sloppy = (GetOutcome.Read) nodes.get(back, key, options(2, 0, false, 1_000));
        assertEquals(List.of(), texts(sloppy.versions()), "a sloppy read returns what it finds");
    }

    @Test
    void a_returning_former_owner_does_not_count_for_its_own_strict_read() {
        NodeId back = endWithoutOne(true, Phase.RECEIVED, Phase.LOCKED);
        putPast(both.get(0), both.get(1));
        cut(back, both.get(1));
        assertInstanceOf(GetOutcome.Failed.class, nodes.get(back, key, STRICT));
    }

    @Test
    void owners_by_the_old_ring_do_not_acknowledge_a_strict_put_of_the_returning_member() {
        NodeId back = endWithoutOne(true);
        cut(back, both.get(0));
        assertInstanceOf(PutOutcome.Indeterminate.class, nodes.put(back, command("v")));
    }

    @Test
    void owners_with_the_new_ring_take_a_sloppy_put_of_the_returning_member() {
        NodeId back = endWithoutOne(true);

        assertInstanceOf(PutOutcome.Written.class, nodes.put(back, with(command("v"), options(2, 2, false, 1_000))));
        both.forEach(owner -> assertEquals(List.of("v"), texts(nodes.held(owner, key))));
    }
}
