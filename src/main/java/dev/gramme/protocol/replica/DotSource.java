package dev.gramme.protocol.replica;

import dev.gramme.model.version.Dot;

/**
 * Port: mints this node's dots. Safe to call from several loops. Every dot comes from a block that was durably reserved
 * before, so no crash can make it come again.
 *
 * <p>There are two actors, because two stores forget at different times: the one for owned keys, and the hints, each of
 * which is dropped after its delivery (see the description of {@code version}).
 */
public interface DotSource {
    /** Returns a new dot for a key that this node owns. */
    Dot mint();

    /** Returns a new dot for a key that this node coordinates as a fallback. */
    Dot mintForHint();

    /** Whether the next call may wait for the disk, because few of the reserved dots are left. */
    default boolean mayWait() {
        return false;
    }

    /**
     * Switches to a new actor for owned keys, because their store has lost versions: another node has seen more than it
     * holds.
     */
    void renewActor();

    /** Switches to a new actor for fallback writes, because hints were dropped. */
    void renewHintActor();

    /** The current actor for owned keys. */
    long actor();

    /** The current actor for fallback writes. */
    long hintActor();
}
