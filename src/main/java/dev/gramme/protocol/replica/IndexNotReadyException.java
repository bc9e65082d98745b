package dev.gramme.protocol.replica;

import dev.gramme.protocol.core.UnreadableException;

/** Thrown by a listing of keys while the store still builds the index that it needs. The store answers soon. */
public final class IndexNotReadyException extends UnreadableException {
    public IndexNotReadyException(String message) {
        super(message);
    }
}
