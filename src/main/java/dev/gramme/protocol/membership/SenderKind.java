package dev.gramme.protocol.membership;

/** The kind of node that a message came from. */
public enum SenderKind {
    /** The current process of a known member. */
    MEMBER,
    /** A node with an unknown id. */
    UNKNOWN,
    /**
     * Another process with the id of a known member: the same node after a restart, or a second node with the same id.
     */
    RIVAL
}
