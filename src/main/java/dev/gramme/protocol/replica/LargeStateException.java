package dev.gramme.protocol.replica;

import dev.gramme.protocol.core.UnreadableException;

/** Abandons a {@linkplain ReplicaStore#listSmall page of small states} before it reads a large one. */
public final class LargeStateException extends UnreadableException {

    public LargeStateException() {
        super("the page has a large state");
    }
}
