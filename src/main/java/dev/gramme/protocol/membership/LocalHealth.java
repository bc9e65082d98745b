package dev.gramme.protocol.membership;

/**
 * How well this node itself works: 0 is healthy, and each point makes its timeouts longer by their original length
 * (Lifeguard, section IV.A: local health multiplier).
 *
 * <p>Three things add points: a probe that fails without the nacks that a healthy node would have received, a suspicion
 * that the node had to refute, and a late tick. A successful probe removes one.
 */
final class LocalHealth {
    /** Lifeguard's S. */
    static final int MAX = 8;

    private final boolean enabled;
    private int score;

    LocalHealth(Timings timings) {
        enabled = timings.lifeguard();
    }

    void improve() {
        score = Math.max(0, score - 1);
    }

    /** @param by the points to add. It is negative if the network has duplicated the nacks of a probe */
    void worsen(int by) {
        score = enabled ? Math.clamp(score + by, 0, MAX) : 0;
    }

    long stretch(long nanos) {
        return nanos * (score + 1);
    }
}
