package dev.gramme.runtime.settings;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RingMember;

/**
 * A member of the first ring, from the configuration.
 *
 * @param bridge the address of its bridge, host:port
 */
record ConfiguredMember(RingMember claim, String bridge) {
    NodeId id() {
        return claim.id();
    }
}
