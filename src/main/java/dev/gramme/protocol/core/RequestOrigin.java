package dev.gramme.protocol.core;

/**
 * The part of a loop that has sent a request to another node. It is encoded in the request's id
 * ({@link Effects#nextId}), so that the reply can be routed back to it.
 */
public enum RequestOrigin {
    /** The operations of clients. */
    COORDINATOR,
    /** Everything else: {@code PendingRequests}, and the purge. */
    BACKGROUND
}
