package dev.gramme.model.ring;

/**
 * The progress of one member in a transition from one ring to the next ({@link Topology}). The cluster keeps serving
 * requests while the new owners copy their data. A member enters the next phase when every member that the proposal
 * needs has reached its current phase, and when it has done what the next phase requires. So two members are never more
 * than one phase apart, and a read in any phase finds what was written in the phases next to it.
 *
 * <p>The order of the constants is part of the wire format.
 */
public enum Phase {
    /**
     * The member knows the proposal, and none of its writes goes to the settled owners alone any more: each needs W old
     * and W new owners.
     */
    PREPARED,
    /** The member holds all partitions that it gains. One that gains none enters this phase at once. */
    RECEIVED,
    /**
     * The member no longer leaves this proposal for a competing one, unless another member has done so and will never
     * lock it. Nobody reads from the new owners before all have locked, so of two competing rings at most one is ever
     * read from.
     */
    LOCKED,
    /** The member reads from the new owners, and none of its reads waits for the old ones any more. */
    READY;

    public boolean isAtLeast(Phase other) {
        return compareTo(other) >= 0;
    }
}
