package dev.gramme.protocol.hints;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.HintedStates;
import java.util.List;
import java.util.SortedMap;

/**
 * Port: the hints that this node keeps, apart from its own data. Called from the loop that owns the hint's partition,
 * except for {@link #counts} and {@link #bytes}, which are safe from any thread.
 *
 * <p>Writes become visible as described at {@code ReplicaStore}.
 */
public interface Hints extends HintedStates {
    /**
     * A write that {@code owner} has yet to receive. If {@code state} is empty, the owner receives what this node
     * itself holds as an owner.
     */
    record Hint(int partition, Key key, NodeId owner, VersionSet state) {}

    /**
     * Returns up to {@code limit} hints for {@code owner}, in a stable order.
     *
     * @param loop selects the hints with {@code partition % loops == loop}
     * @param maxBytes approximate size of the states after which no further hint follows; all returned hints are in
     *     memory
     * @return without hints that can't be read now
     */
    List<Hint> next(NodeId owner, int loop, int loops, int limit, long maxBytes);

    /**
     * Returns the first {@code limit} hints for {@code owner} in the partition, for callers that must miss none.
     *
     * @throws dev.gramme.protocol.core.UnreadableException if one of them can't be read now
     */
    default List<Hint> first(NodeId owner, int partition, int limit) {
        return next(owner, partition, Integer.MAX_VALUE, limit, Long.MAX_VALUE);
    }

    /** Whether this node keeps any hint of the partition, or may after a crash. */
    boolean hasAny(int partition);

    /**
     * Whether a crash may bring back a hint of the partition that was dropped or replaced, because the disk does not
     * have that change yet or has refused it. Until then, this node must not promise that it keeps no hint.
     */
    boolean mayReappear(int partition);

    /**
     * Returns the approximate size of the hints for {@code owner}, with their keys. An implementation may assume that
     * all hints have the same size. The total over all owners is then right, but owners with larger hints count for too
     * little and the others for too much.
     */
    long bytes(NodeId owner);

    /** Returns the number of hints by owner. Owners without hints are absent. */
    SortedMap<NodeId, Long> counts();
}
