package dev.gramme.protocol.core;

/** The table of a data plane that waits for a reply. The request's id names it: {@link Effects#nextId}. */
public enum RequestOrigin {
    /** The operations of clients. */
    COORDINATOR,
    /** Everything else: {@code PendingRequests}, and the purge. */
    BACKGROUND
}
