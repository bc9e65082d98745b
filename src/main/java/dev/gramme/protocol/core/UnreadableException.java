package dev.gramme.protocol.core;

/** Thrown if this node can't read some of its data now. The store itself reports the damage. */
public class UnreadableException extends RuntimeException {
    public UnreadableException(String message) {
        super(message);
    }

    public UnreadableException(String message, Throwable cause) {
        super(message, cause);
    }
}
