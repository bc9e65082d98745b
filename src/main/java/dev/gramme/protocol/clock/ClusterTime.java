package dev.gramme.protocol.clock;

import dev.gramme.model.text.Units;
import dev.gramme.model.version.Now;
import java.util.Optional;

/**
 * Turns a reading of the machine's clocks into the time that the node uses. Immutable, so all threads share it.
 *
 * <p>An <em>offset</em> is a time of day minus this node's monotonic clock, in milliseconds. It stays the same while
 * time passes, and changes when a clock is set.
 *
 * @param offset of the node's time
 * @param doubtMillis how much later it may be, if the members' clocks disagree and no majority decides
 * @param clockOffset of the machine's clock when it was last compared; equal to {@code offset} if it was right
 * @param medianOffset of the members' median, as far as it is known; equal to {@code offset} if the clock was wrong
 */
public record ClusterTime(Basis basis, long offset, long doubtMillis, long clockOffset, long medianOffset) {
    /** Clocks that differ by no more than this agree. Twice this is within what the deduplication of retries allows. */
    public static final long TOLERANCE_MILLIS = 2_000;

    /** A node uses its machine's clock until that is provably further than this from the median. */
    public static final long PRECISION_MILLIS = 100;

    /** A clock that was overruled must come this close, or one at the limit would be right and wrong in turns. */
    static final long RETURN_MILLIS = PRECISION_MILLIS / 2;

    /** The start of 2020. A clock that shows less was never set, as on a machine without a battery. */
    static final long EARLIEST_MILLIS = 1_577_836_800_000L;

    public static final ClusterTime UNCHECKED = new ClusterTime(Basis.UNCHECKED, 0, 0, 0, 0);
    static final ClusterTime CHECKING = new ClusterTime(Basis.CHECKING, 0, 0, 0, 0);
    static final ClusterTime SOLE = new ClusterTime(Basis.SOLE, 0, 0, 0, 0);

    /** The evidence for a time. With the first three, the node follows the machine's clock wherever it goes. */
    public enum Basis {
        /** Too few members have answered since the start. */
        UNCHECKED,
        /** The first answers are due any moment. */
        CHECKING,
        /** The ring has no other member that could be asked. */
        SOLE,
        /** Several clocks were compared, but no majority of the members agreed. */
        COMPARED,
        /** A majority agreed, now or earlier, as this node has seen itself or heard from a member. */
        AGREED
    }

    /** Returns the time of this clock as an agreed one, unless the clock was never set. */
    static ClusterTime agreedOn(Now machine) {
        long offset = offsetOf(machine);
        return machine.wallMillis() < EARLIEST_MILLIS
                ? UNCHECKED
                : new ClusterTime(Basis.AGREED, offset, 0, offset, offset);
    }

    static long offsetOf(long millis, long nanos) {
        return millis - Math.floorDiv(nanos, 1_000_000);
    }

    static long offsetOf(Now now) {
        return offsetOf(now.wallMillis(), now.nanos());
    }

    static boolean agree(long one, long other) {
        return Math.abs(one - other) <= TOLERANCE_MILLIS;
    }

    boolean isAgreed() {
        return basis == Basis.AGREED;
    }

    /** Whether the offsets come from a comparison of clocks. Otherwise they mean nothing. */
    boolean hasOffsets() {
        return basis == Basis.COMPARED || basis == Basis.AGREED;
    }

    public boolean isConfirmed() {
        return basis != Basis.UNCHECKED && basis != Basis.CHECKING;
    }

    /** Returns the node's time when the machine's clocks show {@code machine}. */
    public Now at(Now machine) {
        long clockMillis = machine.wallMillis();
        if (!hasOffsets()) {
            return new Now(machine.nanos(), clockMillis, clockMillis, trustIn(clockMillis));
        }
        long own = offsetOf(machine);
        boolean isRight = offset == clockOffset && Math.abs(own - offset) <= PRECISION_MILLIS;
        // A clock that was nearly too far from the median may have moved further since. Follow it only up to the limit.
        long followed = Math.clamp(own, medianOffset - PRECISION_MILLIS, medianOffset + PRECISION_MILLIS);
        long millis = clockMillis - own + (isRight ? followed : offset);
        // The machine's clock may have jumped forward since the last poll. That is an error, unless the machine was
        // suspended, and only other members can tell. Until they do, keep the old time, with the clock as upper bound.
        boolean hasJumped = own - Math.max(clockOffset, offset + doubtMillis) > TOLERANCE_MILLIS;
        Now.Trust trust = trustIn(millis);
        return hasJumped
                ? new Now(machine.nanos(), millis, clockMillis, trust == Now.Trust.CONFIRMED ? Now.Trust.JUMPED : trust)
                : new Now(machine.nanos(), millis, millis + doubtMillis, trust);
    }

    private Now.Trust trustIn(long millis) {
        if (basis == Basis.CHECKING || millis < EARLIEST_MILLIS) {
            return Now.Trust.UNKNOWN;
        }
        return isConfirmed() ? Now.Trust.CONFIRMED : Now.Trust.UNCONFIRMED;
    }

    /** Tells an operator what is wrong with the machine's clock, and what to do. */
    public Optional<String> problem(Now machine) {
        long millis = at(machine).wallMillis();
        long aheadMillis = machine.wallMillis() - millis;
        if (millis < EARLIEST_MILLIS) {
            return Optional.of("the clock is not set, so the node refuses writes that expire or use last-write-wins:"
                    + " synchronise the machine with NTP");
        }
        if (doubtMillis > 0) {
            return Optional.of("the members' clocks differ by " + amount(doubtMillis)
                    + " and no majority decides, so values expire late: synchronise all machines with NTP");
        }
        // The wall clock and the monotonic clock tick at different moments, so their offset jitters. For a clock at the
        // limit, the report would come and go. So judge by the last poll's offset unless the clock has really moved.
        boolean isAsCompared = Math.abs(offsetOf(machine) - clockOffset) <= RETURN_MILLIS;
        return agree(isAsCompared ? clockOffset - offset : aheadMillis, 0)
                ? Optional.empty()
                : Optional.of("the clock is " + amount(aheadMillis) + (aheadMillis > 0 ? " ahead of" : " behind")
                        + " the cluster's time, which the node uses instead: synchronise the machine with NTP");
    }

    private static String amount(long millis) {
        return Units.seconds(Math.round(Math.abs(millis) / 1e3));
    }
}
