package dev.gramme.protocol.core;

/**
 * The component that has sent a request to another node. It is encoded in the request's id ({@link Effects#nextId}),
 * together with the number of its data loop. The reply repeats the id, and so is routed back to it.
 */
public enum RequestOrigin {
    /** The operations of clients. */
    COORDINATOR,
    /** Background work, such as hinted handoff, anti-entropy, transfers and the purge of tombstones. */
    BACKGROUND
}
