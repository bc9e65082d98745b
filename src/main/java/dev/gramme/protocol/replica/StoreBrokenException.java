package dev.gramme.protocol.replica;

import dev.gramme.protocol.core.UnreadableException;

/** Thrown if a store can't be read. The message names the file, the place in it, and what was found there. */
public class StoreBrokenException extends UnreadableException {
    public StoreBrokenException(String message) {
        super(message);
    }

    public StoreBrokenException(String message, Throwable cause) {
        super(message, cause);
    }
}
