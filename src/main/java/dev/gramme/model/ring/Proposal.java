package dev.gramme.model.ring;

import java.util.Collections;
import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The next ring, from the moment an operator commits a membership change until all members have moved to it
 * ({@link Topology}). If two nodes propose at the same time, the higher proposal wins.
 *
 * <p>If a member dies permanently when the change can't be withdrawn any more, it is excluded from the change: see
 * {@link #without}. It is still the same change, and exclusions of two copies are combined, so they only grow. But the
 * id changes. Members report their progress together with that id, so one that reports the new id is known to ignore
 * the excluded ones.
 *
 * @param number higher than any that its proposer had seen
 * @param proposer the node at which it was committed
 * @param base the version of the ring in use, which it changes
 * @param target the proposed ring, of version {@code base + 1}; null for a withdrawal, which cancels an earlier
 *     proposal by outbidding it
 * @param excluded members that an operator has declared permanently gone (removed by force, or replaced by another
 *     node), and one that is being evicted. Nobody waits for them, and their messages are ignored
 */
public record Proposal(
        long number, NodeId proposer, long base, @Nullable Ring target, SortedSet<NodeId> excluded)
        implements Comparable<Proposal> {
    /** A withdrawal wins a tie, because a change that is dropped can be committed again. */
    private static final Comparator<Proposal> BY_CHANGE = Comparator.comparingLong(Proposal::number)
            .thenComparing(Proposal::proposer)
            .thenComparing(Proposal::isWithdrawal)
            .thenComparing(Proposal::targetHash, Long::compareUnsigned);

    /**
     * Identifies a proposal with everything in it.
     *
     * @param hash of the proposed ring and the excluded members; 0 for a withdrawal
     */
    public record Id(long number, NodeId proposer, long hash) implements Comparable<Id> {
        private static final Comparator<Id> BY_NUMBER =
                Comparator.comparingLong(Id::number).thenComparing(Id::proposer);
        private static final Comparator<Id> ORDER = BY_NUMBER.thenComparing(Id::hash, Long::compareUnsigned);

        /**
         * Whether both have the same number and proposer. If their hashes differ, only the proposals themselves show
         * whether the exclusions or the rings do: see {@link Proposal#isSameChange}.
         */
        public boolean hasSameNumber(Id other) {
            return BY_NUMBER.compare(this, other) == 0;
        }

        /** Whether the number and proposer alone show that this change {@linkplain Proposal#supersedes wins}. */
        public boolean hasHigherNumber(Id other) {
            return BY_NUMBER.compare(this, other) > 0;
        }

        @Override
        public int compareTo(Id other) {
            return ORDER.compare(this, other);
        }
    }

    public Proposal {
        excluded = Collections.unmodifiableSortedSet(new TreeSet<>(excluded));
        if (target != null && target.version() != base + 1) {
            throw new IllegalArgumentException(
                    "a proposal on ring " + base + " for ring " + target.version() + ", not " + (base + 1));
        }
    }

    public Id id() {
        return new Id(number, proposer, target == null ? 0 : RingHash.of(target, excluded));
    }

    /** Whether both are the same change to the same ring, possibly with different exclusions. */
    public boolean isSameChange(Proposal other) {
        return BY_CHANGE.compare(this, other) == 0;
    }

    /**
     * Whether this is a higher change than {@code other}, not the same one with different exclusions.
     *
     * <p>A proposer whose disk was rolled back or wiped may have forgotten a proposal that others still use, and give
     * its number to another change. The hashes of the two rings then decide.
     */
    public boolean supersedes(Proposal other) {
        return BY_CHANGE.compare(this, other) > 0;
    }

    private long targetHash() {
        return target == null ? 0 : target.hash();
    }

    /** Returns the same change with these members excluded too. */
    public Proposal without(SortedSet<NodeId> gone) {
        SortedSet<NodeId> all = new TreeSet<>(excluded);
        all.addAll(gone);
        return new Proposal(number, proposer, base, target, all);
    }

    public boolean isWithdrawal() {
        return target == null;
    }

    @Override
    public int compareTo(Proposal other) {
        return isSameChange(other) ? id().compareTo(other.id()) : BY_CHANGE.compare(this, other);
    }
}
