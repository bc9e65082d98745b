package dev.gramme.protocol.replica;

import dev.gramme.protocol.core.UnreadableException;

/**
 * Abandons a {@linkplain ReplicaStore#listSmall page of small states} before it reads a large one. Such pages have
 * reader threads of their own, which a large read would hold up. {@link ListResponder} catches this, and reads the page
 * again with the threads for large reads.
 */
public final class LargeStateException extends UnreadableException {

    public LargeStateException() {
        super("the page has a large state");
    }
}
