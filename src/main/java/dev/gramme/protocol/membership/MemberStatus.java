package dev.gramme.protocol.membership;

/**
 * The failure detector's view of a member, which gossip spreads to all nodes. A member refutes a suspicion by
 * announcing that it is alive.
 */
public enum MemberStatus {
    ALIVE,
    /**
     * Some member gets no answer from it, and it still has time to refute that. Without this step, one pause or a few
     * lost messages would have a healthy member declared down on all nodes.
     */
    SUSPECT,
    /** It did not refute the suspicion in time. The ring does not change by that. */
    DOWN
}
