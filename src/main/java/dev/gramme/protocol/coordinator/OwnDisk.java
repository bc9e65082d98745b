package dev.gramme.protocol.coordinator;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.ClusterState;

/** Port that tells requests when to treat this node's disk as a slow replica, and use the other owners. */
public interface OwnDisk {
    /** Whether reads from the disk are overdue, and the key's other owners can do without this node. */
    boolean isStalled(Key key, ClusterState cluster);

    /**
     * Whether the disk {@linkplain #isStalled is stalled} and the key is not in memory, so that reading it would block.
     */
    boolean isBypassed(Key key, ClusterState cluster);

    /** Whether a read has taken so long that the loop no longer reads from the disk itself. */
    boolean isHung();
}
