package dev.gramme.protocol.node.transition;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.protocol.message.RingSnapshot;
import java.util.BitSet;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The ring as a node stores it for its next start.
 *
 * @param phase this node's phase with the proposal of {@code table}; null if it has not reached the first
 * @param received partitions of the proposal that this node has received; not to be changed
 * @param bridges the last known addresses of the other members, by id: the nodes to ask after a restart
 * @param lineage of the ring ({@link dev.gramme.model.ring.Ring#lineageIfFirst}); 0 if it is not known
 * @param isLockAssumed whether this node lost its disk during the transition, and may have been LOCKED before
 */
public record PersistedTopology(
        RingSnapshot table,
        @Nullable Phase phase,
        BitSet received,
        SortedMap<NodeId, String> bridges,
        long lineage,
        boolean isLockAssumed) {}
