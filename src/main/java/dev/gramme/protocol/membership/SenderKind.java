package dev.gramme.protocol.membership;

/**
 * How the sender of a gossip message relates to the members that this node knows. The boot id tells apart two processes
 * with one node id.
 */
public enum SenderKind {
    /** The current process of a known member. */
    MEMBER,
    /**
     * A node with an unknown id. Its gossip is ignored, because it may belong to another cluster, and it is asked to
     * introduce itself.
     */
    UNKNOWN,
    /**
     * Another process with the id of a known member: the same node after a restart, or a second node with the same id.
     * If the member counts as running, the sender is not believed until a ping to the member's known address has shown
     * which. Otherwise a node that was started by mistake could displace a running member.
     */
    RIVAL
}
