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
 * @param number higher than any that its proposer had seen: see {@link #after}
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
    /** Half of the 48 bits that a number may have in messages. */
    private static final int FINGERPRINT_BITS = 24;

    /**
     * Identifies a proposal with everything in it.
     *
     * @param hash of the proposed ring and the excluded members; 0 for a withdrawal
     */
    public record Id(long number, NodeId proposer, long hash) implements Comparable<Id> {
        private static final Comparator<Id> BY_CHANGE =
                Comparator.comparingLong(Id::number).thenComparing(Id::proposer);
        private static final Comparator<Id> ORDER = BY_CHANGE.thenComparing(Id::hash, Long::compareUnsigned);

        /** The count of proposals for the ring in use, up to this one, which is what operators are shown. */
        public long sequence() {
            return sequenceOf(number);
        }

        /** Whether both are the same change to the same ring, possibly with different exclusions. */
        public boolean isSameChange(Id other) {
            return BY_CHANGE.compare(this, other) == 0;
        }

        /** Whether this is a later change than {@code other}, not the same one with different exclusions. */
        public boolean supersedes(Id other) {
            return BY_CHANGE.compare(this, other) > 0;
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

    /**
     * Returns a new proposal that supersedes all with numbers up to {@code highest}.
     *
     * <p>A proposer whose disk was rolled back or wiped may have forgotten a proposal that others still use. If it gave
     * the same number to another change, members would take both for one, and each would keep its own forever. So only
     * the high bits of the number count proposals, and the low bits are a fingerprint of the change.
     */
    public static Proposal after(
            long highest, NodeId proposer, long base, @Nullable Ring target, SortedSet<NodeId> excluded) {
        long fingerprint = target == null ? 0 : RingHash.of(target, excluded) >>> (Long.SIZE - FINGERPRINT_BITS);
        long number = ((sequenceOf(highest) + 1) << FINGERPRINT_BITS) | fingerprint;
        return new Proposal(number, proposer, base, target, excluded);
    }

    private static long sequenceOf(long number) {
        long high = number >>> FINGERPRINT_BITS;
        // Older versions count from 1, without a fingerprint.
        return high == 0 ? number : high;
    }

    public Id id() {
        return new Id(number, proposer, target == null ? 0 : RingHash.of(target, excluded));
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
        return id().compareTo(other.id());
    }
}
