package dev.gramme.protocol.core;

import dev.gramme.protocol.message.ReplicaStatus;

/** Waits until a write of this node is durable: see {@link Effects#await}. */
public interface WriteWaiter {
    /**
     * The write has ended.
     *
     * @param status {@link ReplicaStatus#OK} if it is durable, else why it never will be
     */
    void writeEnded(long token, ReplicaStatus status, EventContext event);

    /** Whether {@link #writeEnded} may wait for the disk although the write is durable. */
    default boolean mayWaitForDisk() {
        return true;
    }
}
