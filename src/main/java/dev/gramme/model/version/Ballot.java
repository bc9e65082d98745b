package dev.gramme.model.version;

/**
 * A Paxos ballot: the number of one proposal for a strong key. Each replica keeps its ballots in a {@link Register};
 * the package {@code protocol.strong} has the protocol.
 *
 * @param time a reading of a {@link HybridLogicalClock}. A clock that is behind only makes the proposer try again with
 *     a higher ballot
 * @param actor the proposer's actor, so that no two proposers have the same ballot
 * @param step 0 while the proposer asks for promises; then 1 for the first state that it proposes, 2 for the next one,
 *     and so on. So a proposer without rivals needs only one promise for many writes
 */
public record Ballot(long time, long actor, long step) implements Comparable<Ballot> {
    /** Lower than the ballot of any proposal. */
    public static final Ballot NONE = new Ballot(0, 0, 0);

    public Ballot next() {
        return new Ballot(time, actor, step + 1);
    }

    public boolean isAbove(Ballot other) {
        return compareTo(other) > 0;
    }

    public Ballot max(Ballot other) {
        return other.isAbove(this) ? other : this;
    }

    @Override
    public int compareTo(Ballot other) {
        int order = Long.compare(time, other.time);
        if (order == 0) {
            order = Long.compareUnsigned(actor, other.actor);
        }
        return order != 0 ? order : Long.compare(step, other.step);
    }

    @Override
    public String toString() {
        return time + "/" + Long.toHexString(actor) + "/" + step;
    }
}
