package dev.gramme.protocol.replica;

import dev.gramme.protocol.core.UnreadableException;

/**
 * Thrown by a listing while the store is still building the partition's key index, which is not a secondary index. The
 * listing can be repeated soon.
 */
public final class IndexNotReadyException extends UnreadableException {
    public IndexNotReadyException(String message) {
        super(message);
    }
}
