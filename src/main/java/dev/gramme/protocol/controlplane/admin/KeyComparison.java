package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.ring.NodeId;
import java.util.List;

/**
 * The result of asking the members whether they have the same access keys (clients' credentials) as this node. A node
 * asks before it serves a request that needs the permission {@code admin}, and before it acknowledges a change of the
 * keys, so that a revoked key can't be used at a node that has missed the revocation.
 *
 * @param isMajority whether most members have the same keys, or an operator has declared most of them permanently gone
 * @param others the members that have other keys or have not answered, in order of id. Operators are told that these
 *     may have missed a change of the keys. The digest covers the catalogue too, so these are also the members that may
 *     not know that a bucket has become strong
 */
public record KeyComparison(boolean isMajority, List<NodeId> others) {
    public KeyComparison {
        others = List.copyOf(others);
    }
}
