package dev.gramme.protocol.membership;

/**
 * How the sender of a gossip message relates to the members that this node knows. Besides its node id, a sender names
 * its run id, a random number that is new at each start, so two processes with one node id can be told apart.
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
