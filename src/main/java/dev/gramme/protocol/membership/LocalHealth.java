package dev.gramme.protocol.membership;

/**
 * Keeps a slow node from declaring healthy members down. A node that is overloaded misses the answers to its pings, so
 * it keeps a score of its own trouble: 0 is healthy, and each point lengthens the timeouts of its failure detector by
 * their original length. This is the local health multiplier of Lifeguard (Dadgar et al. 2018, IV.A).
 *
 * <p>Three things add points: a failed probe for which the members that were asked to help did not even report their
 * own failure (a <em>nack</em>), being suspected by others, and a pause of this process. A successful probe removes
 * one.
 */
final class LocalHealth {
    /** The highest score, which Lifeguard calls S. */
    static final int MAX = 8;

    private final boolean enabled;
    private int score;

    LocalHealth(Timings timings) {
        enabled = timings.lifeguard();
    }

    void improve() {
        score = Math.max(0, score - 1);
    }

    /**
     * @param by the points to add. It is negative if the network has duplicated the nacks of a probe, because the
     * caller subtracts them from the number of members that it asked. The score still stays at 0 or above, or
     * {@link #stretch} would make the timeouts zero
     */
    void worsen(int by) {
        score = enabled ? Math.clamp(score + by, 0, MAX) : 0;
    }

    long stretch(long nanos) {
        return nanos * (score + 1);
    }
}
