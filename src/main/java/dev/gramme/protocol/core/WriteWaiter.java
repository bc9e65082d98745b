package dev.gramme.protocol.core;

/**
 * A callback for the moment at which a write to this node's commit log is durable. Writes become durable in order, and
 * none fails: on a full disk it waits, and a node with a broken disk stops.
 */
public interface WriteWaiter {
    void persisted(WriteId writeId, EventContext event);

    /**
     * Whether {@link #persisted} may itself block on the disk, for example by reading a key. If so, it must not run on
     * a network thread (an event loop), where it would stall all connections. False saves a change of threads.
     */
    default boolean mayWaitForDisk() {
        return true;
    }
}
