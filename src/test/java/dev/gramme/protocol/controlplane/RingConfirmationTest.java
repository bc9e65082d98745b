package dev.gramme.protocol.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.coordinator.FiveNodes;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RingConfirmationTest {
    private static final long SECOND = 1_000_000_000L;

    private final SortedSet<NodeId> members = new TreeSet<>();
    private final RingConfirmation confirmation = new RingConfirmation(ControlCluster.node(1));

    private List<NodeId> askedAt(long nanos) {
        return confirmation.membersToAsk(members, nanos);
    }

    @Test
    void a_member_of_a_large_cluster_asks_the_silent_ones_until_it_has_heard_from_a_majority() {
        IntStream.rangeClosed(1, 41).mapToObj(ControlCluster::node).forEach(members::add);
        assertEquals(List.of(), askedAt(0));
        IntStream.rangeClosed(2, 20).mapToObj(ControlCluster::node).forEach(confirmation::usesSameRing);
        List<NodeId> silent = askedAt(SECOND);
        assertEquals(21, silent.size());
        assertEquals(List.of(), askedAt(SECOND + 1));
        assertEquals(silent, askedAt(3 * SECOND));
        confirmation.usesSameRing(ControlCluster.node(21));
        assertEquals(List.of(), askedAt(5 * SECOND));
    }

    @Test
    void a_saved_ring_is_current_only_once_a_majority_uses_it() {
        Topology ofFive = FiveNodes.without().view().topology();
        RingConfirmation restarted = new RingConfirmation(new NodeId("n1"));

        restarted.usesSameRing(new NodeId("n2"));
        restarted.usesSameRing(new NodeId("outsider"));
        assertThat(restarted.isCurrent(ofFive, List.of())).isFalse();

        restarted.usesSameRing(new NodeId("n3"));
        assertThat(restarted.isCurrent(ofFive, List.of())).isTrue();
    }
}
