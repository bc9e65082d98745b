package dev.gramme.protocol.core;

/**
 * Thrown if this node can't read some of its data now, as after a disk error. Background work catches it, and gives up
 * its step or tells the peer that the store is broken. An empty result would instead pass for "there are no such keys".
 * The store itself reports the damage, so callers need not.
 */
public class UnreadableException extends RuntimeException {
    public UnreadableException(String message) {
        super(message);
    }

    public UnreadableException(String message, Throwable cause) {
        super(message, cause);
    }
}
