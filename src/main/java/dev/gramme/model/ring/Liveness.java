package dev.gramme.model.ring;

/**
 * The state of a member according to the failure detector. It decides where requests are routed, and never changes the
 * ring.
 *
 * @param writable whether the member's disk accepts writes. If not, reads and deletes still go to it, and fallbacks
 *     take its other writes
 */
public record Liveness(State state, boolean writable) {
    /**
     * The states of the SWIM failure detector. A suspect has missed a ping, and still has time to refute the suspicion.
     * Requests ask a suspect last, and a member that is down not at all.
     */
    public enum State {
        UP,
        SUSPECT,
        DOWN
    }

    public static final Liveness UP = new Liveness(State.UP, /* writable= */ true);
    /**
     * Also stands for a member of which nothing is known. It is writable only in that its disk is not known to be full.
     */
    public static final Liveness DOWN = new Liveness(State.DOWN, /* writable= */ true);

    public boolean isReadable() {
        return state == State.UP;
    }

    public boolean isWritable() {
        return state == State.UP && writable;
    }
}
