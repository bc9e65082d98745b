package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.NoPurges;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** A cluster of five nodes with three replicas of each key, as one of them sees it. */
public final class FiveNodes {
    public static final int PARTITION = 0;

    private static final Ring RING = ring();
    /** The owners of {@link #PARTITION}. */
    public static final List<NodeId> OWNERS = RING.owners(PARTITION);
    /** The other two nodes, in order of preference. */
    public static final List<NodeId> OTHERS = RING.walk(PARTITION).subList(3, 5);

    private FiveNodes() {}

    private static Ring ring() {
        List<RingMember> members = new ArrayList<>();
        for (int i = 1; i <= 5; i++) {
            members.add(new RingMember(new NodeId("n" + i), "z" + i, RingMember.DEFAULT_WEIGHT));
        }
        return Claim.first(8, 3, members);
    }

    public static ClusterState without(NodeId... down) {
        TreeMap<NodeId, Liveness> liveness = new TreeMap<>();
        RING.memberIds().forEach(node -> liveness.put(node, Liveness.UP));
        for (NodeId node : down) {
            liveness.put(node, Liveness.DOWN);
        }
        return NoPurges.cluster(Views.of(RING, liveness));
    }
}
