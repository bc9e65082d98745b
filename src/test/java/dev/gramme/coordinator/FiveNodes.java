package dev.gramme.coordinator;

import dev.gramme.core.ClusterState;
import dev.gramme.ring.ClusterView;
import dev.gramme.ring.Liveness;
import dev.gramme.ring.NodeId;
import dev.gramme.ring.Ring;
import dev.gramme.ring.RingMember;
import dev.gramme.ring.claim.Claim;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** A cluster of five nodes with three copies of each key, as one of them sees it. */
final class FiveNodes {
    static final int PARTITION = 0;

    private static final Ring RING = ring();
    /** The owners of {@link #PARTITION}. */
    static final List<NodeId> OWNERS = RING.owners(PARTITION);
    /** The other two nodes, in order of preference. */
    static final List<NodeId> OTHERS = RING.walk(PARTITION).subList(3, 5);

    private FiveNodes() {}

    private static Ring ring() {
        List<RingMember> members = new ArrayList<>();
        for (int i = 1; i <= 5; i++) {
            members.add(new RingMember(new NodeId("n" + i), "z" + i, RingMember.DEFAULT_WEIGHT));
        }
        return Claim.claim(8, 3, members);
    }

    static ClusterState without(NodeId... down) {
        TreeMap<NodeId, Liveness> liveness = new TreeMap<>();
        RING.memberIds().forEach(node -> liveness.put(node, Liveness.UP));
        for (NodeId node : down) {
            liveness.put(node, Liveness.DOWN);
        }
        return new ClusterState(new ClusterView(RING, liveness), new TreeMap<>());
    }
}
