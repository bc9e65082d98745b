package dev.gramme.protocol.membership;

/** The state of a member, as the members have agreed on it. */
public enum MemberStatus {
    ALIVE,
    /** Some member gets no answer from it, and it still has time to refute that. */
    SUSPECT,
    /** It did not refute the suspicion in time. The ring does not change by that. */
    DOWN
}
