package dev.gramme.protocol.core.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the hints of this node. A hint is normally the whole state of a key. If this node owns the key too, the hint is
 * an empty state that points to its own replica.
 */
public interface HintedStates {
    /**
     * Returns all hints for {@code key}, {@linkplain VersionSet#mergeAndRemember merged}; empty if there are none. A
     * fallback answers reads with that, and bases its writes on it.
     */
    VersionSet read(int partition, Key key);

    /**
     * Returns the state of the hint for {@code key} and {@code owner}: empty if it points to this node's own state,
     * null if there is no hint.
     */
    @Nullable
    VersionSet read(int partition, Key key, NodeId owner);
}
