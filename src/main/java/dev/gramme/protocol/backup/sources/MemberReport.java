package dev.gramme.protocol.backup.sources;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A node's cluster and rings when a backup begins.
 *
 * @param clusterId equal for the nodes of one cluster
 * @param target the proposed ring; null outside a ring change
 * @param handsOff the partitions that it {@linkplain #mustHandOff must still hand off}
 */
public record MemberReport(
        NodeId id, String clusterId, Ring settled, @Nullable Ring target, Set<Integer> handsOff) {
    /**
     * Returns the partitions that a node does not own, but of which it may hold the only copy of a write, as after it
     * has served by an outdated ring. A backup can't read those writes until their owners have them.
     */
    public static List<Integer> mustHandOff(
            NodeId self, Ring settled, IncompletePartitions losses, IntPredicate holds) {
        return IntStream.range(0, settled.partitions())
                .filter(partition -> !settled.owns(self, partition) && losses.isIncomplete(partition))
                .filter(holds)
                .boxed()
                .toList();
    }

    /** Whether either ring lists the node. The backup asks other nodes only if they may still have hints. */
    public boolean hasMember(NodeId node) {
        return settled.lists(node) || (target != null && target.members().containsKey(node));
    }

    /**
     * A node that has not seen the end of a change yet has the new ring as its target, and is a source too. Refusing it
     * would leave its replicas and hints out of a backup that is made just as a change ends.
     */
    boolean uses(Ring ring) {
        return ring.equals(settled) || Objects.equals(ring, target);
    }
}
