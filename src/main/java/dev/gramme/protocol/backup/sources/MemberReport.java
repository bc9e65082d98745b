package dev.gramme.protocol.backup.sources;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node's cluster and rings when a backup begins.
 *
 * @param clusterId equal for the nodes of one cluster
 * @param target the proposed ring; null outside a ring change
 */
public record MemberReport(
        NodeId id, String clusterId, Ring settled, @Nullable Ring target) {
    public boolean hasMember(NodeId node) {
        return settled.members().containsKey(node)
                || (target != null && target.members().containsKey(node));
    }

    boolean uses(Ring ring) {
        return ring.equals(settled) || Objects.equals(ring, target);
    }
}
