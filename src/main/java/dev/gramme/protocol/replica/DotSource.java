package dev.gramme.protocol.replica;

import dev.gramme.model.version.Dot;

/**
 * Issues (<i>mints</i>) the dots of the writes that this node coordinates. Safe to call from several threads. Every dot
 * comes from a block that was durably reserved before, so no crash can make it come again.
 *
 * <p>A vector clock entry covers all earlier dots of its actor. So an actor may write a key only while this node holds
 * all its earlier versions of that key, and is replaced when some are gone. Owned keys are lost only by a fault, but
 * hints are dropped after each delivery. So the writes that this node coordinates as a fallback have a second actor.
 */
public interface DotSource {
    /** Returns a new dot for a key that this node owns. */
    Dot mint();

    /** Returns a new dot for a key that this node coordinates as a fallback. */
    Dot mintForHint();

    /**
     * Whether this node writes as a <i>provisional</i> actor. After a clean shutdown it may resume its old actor, which
     * keeps contexts small, but only once other members have confirmed that its disk was not rolled back. Until then it
     * uses a new one.
     */
    boolean isProvisional();

    /**
     * Whether the next call may wait for the disk, because few of the reserved dots are left. The runtime then keeps
     * writes off the network threads, which must never block.
     */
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
