package dev.gramme.protocol.core;

import dev.gramme.protocol.message.ReplicaStatus;

/** A callback for the moment at which a write to this node's commit log is durable, or has failed. */
public interface WriteWaiter {
    /**
     * The write has ended.
     *
     * @param status {@link ReplicaStatus#OK} if it is durable, else why it never will be, in the form in which a
     *     replica passes that on to the coordinator
     */
    void writeEnded(WriteId writeId, ReplicaStatus status, EventContext event);

    /**
     * Whether {@link #writeEnded} may itself block on the disk, for example by reading a key. If so, it must not run on
     * a network thread (an event loop), where it would stall all connections. False saves a change of threads.
     */
    default boolean mayWaitForDisk() {
        return true;
    }
}
