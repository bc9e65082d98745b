package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.ClusterState;

/** Port that tells requests when to treat this node's disk as a slow replica, and use the other owners. */
public interface OwnDisk {
    /**
     * Whether reads from the disk are overdue, and the key's other owners can do without this node. Another owner then
     * coordinates a plain put, even if the key is in memory, so that all records of a batch go to the same node.
     */
    boolean isStalled(Key key, ClusterState cluster);

    /**
     * Whether the disk {@linkplain #isStalled is stalled} and the key is not in memory, so that reading it would block.
     */
    boolean isBypassed(Key key, ClusterState cluster);

    /**
     * Whether a read has been stuck for so long (a second) that the loop's own reads from the disk fail at once. A get
     * that has run out of other owners may then ask this node without blocking the loop, and so go on to the fallbacks.
     */
    boolean isHung();
}
