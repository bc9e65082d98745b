package dev.gramme.runtime.settings;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RingMember;

/**
 * A member of a new cluster, as {@code --members} or this node's own flags describe it.
 *
 * @param claim its id, zone and weight, from which its share of the partitions is computed
 * @param bridge the address at which it listens for other nodes, host:port
 */
record ConfiguredMember(RingMember claim, String bridge) {
    NodeId id() {
        return claim.id();
    }
}
