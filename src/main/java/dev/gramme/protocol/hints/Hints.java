package dev.gramme.protocol.hints;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.replica.HintedStates;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The store of the hints that this node keeps for other nodes (DeCandia et al. 2007, 4.6), apart from its own data.
 * Only the data loop of a hint's partition calls this interface, except for {@link #counts} and {@link #bytes}, which
 * are safe from any thread.
 *
 * <p>The interface only reads. Hints are stored and dropped through the commit log, and each such change is visible
 * here before the loop's next event.
 */
public interface Hints extends HintedStates {
    /**
     * A write that {@code owner} has yet to receive. If {@code state} is empty, the owner receives what this node
     * itself holds as an owner.
     */
    record Hint(int partition, Key key, NodeId owner, VersionSet state) {}

    /**
     * Returns up to {@code limit} hints for {@code owner} in the partition, in a stable order.
     *
     * @param maxBytes approximate size of the states after which no further hint follows; all returned hints are in
     *     memory
     * @return the hints that can be read now; any others are skipped
     */
    List<Hint> next(NodeId owner, int partition, int limit, long maxBytes);

    /**
     * Returns the first {@code limit} hints for {@code owner} in the partition, for callers that must miss none.
     *
     * @throws dev.gramme.protocol.core.UnreadableException if one of them can't be read now
     */
    default List<Hint> first(NodeId owner, int partition, int limit) {
        return next(owner, partition, limit, Long.MAX_VALUE);
    }

    /**
     * Returns the keys of the next {@code limit} hints for {@code owner}, in the order of {@link Key#compareEncoded}.
     *
     * @param after null for the first keys
     * @throws dev.gramme.protocol.core.UnreadableException as {@link #first}
     */
    default List<Key> keys(NodeId owner, int partition, @Nullable Key after, int limit) {
        return first(owner, partition, Integer.MAX_VALUE).stream()
                .map(Hint::key)
                .filter(key -> after == null || key.compareEncoded(after) > 0)
                .sorted(Key::compareEncoded)
                .limit(limit)
                .toList();
    }

    /** Whether this node keeps any hint of the partition, or may after a crash. */
    boolean hasAny(int partition);

    /**
     * Whether a crash may bring back a hint of the partition that was dropped, because the disk does not have the drop
     * yet. While that is so, this node must not tell a purge of tombstones that it keeps no hint. The hint could return
     * after the purge, and bring a deleted value back.
     */
    boolean mayReappear(int partition);

    /** Whether further hints may be dropped. False while too many drops wait for the log, as on a full disk. */
    default boolean takesDrops() {
        return true;
    }

    /**
     * Returns the approximate size of the hints for {@code owner}, with their keys. An implementation may assume that
     * all hints have the same size. The total over all owners is then right, but owners with larger hints count for too
     * little and the others for too much.
     */
    long bytes(NodeId owner);

    /** Returns the number of hints by owner. Owners without hints are absent. */
    SortedMap<NodeId, Long> counts();
}
