package dev.gramme.protocol.coordinator.list;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A background delete must know that the versions of a node that has left the ring are older than itself. */
class LastDotsOfFormerMembersTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster nodes = new MiniCluster(4, 3);
    private final NodeId leaver = nodes.owners(KEY).getFirst();
    private final List<NodeId> members =
            nodes.ids.stream().filter(node -> !node.equals(leaver)).toList();

    private void leave() {
        List<RingMember> others = new ArrayList<>(nodes.ring.members().values());
        others.removeIf(member -> member.id().equals(leaver));
        Ring next = Claim.change(nodes.ring, others);
        Topology settled = Topologies.of(1, next, null, null, false, new BitSet());
        nodes.ids.forEach(node -> nodes.setTopology(node, settled));
    }

    @Test
    void the_members_remember_the_last_dots_of_a_node_that_has_left() {
        nodes.put(leaver, KEY, CausalContext.EMPTY, "v");
        Version written = nodes.held(leaver, KEY).siblings().getFirst();
        leave();
        nodes.pass(1_000);
        assertTrue(nodes.held(leaver, KEY).isEmpty(), "it has dropped its data");
        nodes.lost = flight -> flight.from().equals(leaver);
        for (NodeId member : members) {
            CausalContext last = nodes.lastDots(member);
            assertTrue(last.counterOf(nodes.disks.get(leaver).actor) > 0, () -> member + " knows only " + last);
            assertFalse(last.covers(written.dot()), "the node has taken a new actor since");
        }
    }
}
