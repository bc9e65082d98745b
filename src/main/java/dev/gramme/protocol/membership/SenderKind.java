package dev.gramme.protocol.membership;

/**
 * How the sender of a gossip message relates to the members that this node knows. The boot id tells apart two processes
 * with one node id.
 */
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
