package dev.gramme.protocol.clock;

import dev.gramme.protocol.clock.ClusterTime.Basis;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Decides a node's time from the readings of one poll. The package description gives the rules. */
final class ClockVote {
    private final Reading own;

    /** The median that earlier polls have found, or this node's time if they found none. */
    private final long lastMedian;

    private final List<Reading> readings;

    /** The offsets of the clocks that are set, in ascending order. */
    private final long[] clocks;

    private final int majority;

    /**
     * @param time this node's time so far
     * @param readings of the members that have answered, with {@code own} if this node is one
     * @param members how many could answer if all were up
     */
    ClockVote(ClusterTime time, Reading own, List<Reading> readings, int members) {
        this.own = own;
        this.lastMedian = time.hasOffsets() ? time.medianOffset() : own.time();
        this.readings = readings;
        this.clocks = sorted(Reading::clock);
        int abstentions = readings.size() - clocks.length;
        this.majority = (members - abstentions) / 2 + 1;
    }

    private long[] sorted(ToLongFunction<Reading> offset) {
        return readings.stream()
                .filter(Reading::isSet)
                .mapToLong(offset)
                .sorted()
                .toArray();
    }

    private boolean hasMajority() {
        return clocks.length >= majority;
    }

    /** The latest time that a majority has reached. The median of all clocks is no earlier. */
    private long reached() {
        return clocks[clocks.length - majority];
    }

    /** The earliest time that a majority has not passed. The median is no later. */
    private long notPassed() {
        return clocks[majority - 1];
    }

    /** Like {@link #reached}, less the error of the readings. */
    private long lowestMedian() {
        return sorted(Reading::lowest)[clocks.length - majority];
    }

    /** Like {@link #notPassed}, plus the error of the readings. */
    private long highestMedian() {
        return sorted(Reading::highest)[majority - 1];
    }

    private boolean vouchesForOwnClock() {
        return readings.stream().filter(each -> each.vouchesFor(own.clock())).count() >= majority;
    }

    /** Whether further answers would hardly change the result. */
    boolean isPrecise() {
        return isDecided() && (vouchesForOwnClock() || highestMedian() - lowestMedian() <= ClusterTime.RETURN_MILLIS);
    }

    /** Whether the median is known well enough to confirm the time. */
    boolean isDecided() {
        return hasMajority() && ClusterTime.agree(reached(), notPassed());
    }

    /** @param acceptsMinority whether the node has waited long enough for a majority since its start */
    ClusterTime result(ClusterTime before, boolean acceptsMinority) {
        if (isDecided()) {
            long median = Math.clamp(own.time(), reached(), notPassed());
            return between(median, median, Basis.AGREED);
        }
        List<Reading> agreed = Stream.concat(Stream.of(own), readings.stream())
                .filter(Reading::isAgreed)
                .toList();
        // The answers don't determine the median, so an earlier agreed time must continue. But a machine that was
        // suspended keeps one that lags, because its monotonic clock stood still. Prefer those that some clock shows.
        List<Reading> shown = agreed.stream().filter(this::isShownByAnyClock).toList();
        // Without a majority, and without a member that knows another agreed time, the last result stays. If each such
        // poll followed the machine's clock a little, many small steps of that clock would add up to a large one. The
        // only exception is an overruled clock that has come back to the node's time.
        boolean hasNews = shown.stream().anyMatch(each -> !ClusterTime.agree(each.time(), own.time()));
        if (!hasMajority() && own.isAgreed() && !hasNews) {
            boolean isCorrected = before.offset() != before.clockOffset()
                    && Math.abs(own.clock() - own.time()) <= ClusterTime.RETURN_MILLIS;
            return isCorrected ? continued(List.of(own)) : before;
        }
        if (!agreed.isEmpty()) {
            return continued(shown.isEmpty() ? agreed : shown);
        }
        if (hasMajority()) {
            return between(reached(), notPassed(), Basis.COMPARED);
        }
        // No majority has answered with a clock that is set, and nobody knows an agreed time. A single clock confirms
        // nothing, and a minority counts only after the wait for a majority (rule 4).
        if (readings.size() < 2 || (!acceptsMinority && readings.size() < majority)) {
            return before;
        }
        // If none of the clocks was ever set, there is nothing better than this node's own.
        return clocks.length == 0
                ? between(own.clock(), own.clock(), Basis.COMPARED)
                : between(clocks[0], clocks[clocks.length - 1], Basis.COMPARED);
    }

    private boolean isShownByAnyClock(Reading agreed) {
        return readings.stream().anyMatch(each -> ClusterTime.agree(each.clock(), agreed.time()));
    }

    /** Continues the times on which a majority agreed earlier, as far as the present clocks allow. */
    private ClusterTime continued(List<Reading> agreed) {
        long earliest = agreed.stream().mapToLong(Reading::time).min().orElseThrow();
        long latest = agreed.stream()
                .mapToLong(each -> each.time() + each.doubtMillis())
                .max()
                .orElseThrow();
        return between(possible(earliest), possible(latest), Basis.AGREED);
    }

    private long possible(long offset) {
        return hasMajority() ? Math.clamp(offset, reached(), notPassed()) : offset;
    }

    /**
     * Keeps the last median if it agrees with {@code earliest}, and corrects it as far as it is provably wrong. If each
     * poll started from the node's time instead, polls that miss an answer would follow a drifting clock step by step.
     */
    private ClusterTime between(long earliest, long latest, Basis basis) {
        long kept = LongStream.of(lastMedian, own.clock())
                .filter(each -> ClusterTime.agree(each, earliest))
                .findFirst()
                .orElse(earliest);
        long proven = hasMajority() ? Math.clamp(kept, lowestMedian(), highestMedian()) : kept;
        long median = vouchesForOwnClock()
                ? Math.clamp(proven, own.clock() - ClusterTime.RETURN_MILLIS, own.clock() + ClusterTime.RETURN_MILLIS)
                : proven;
        // The machine's clock is preferred whenever it is close enough. One that is overruled must come closer than one
        // in use has to stay, or a clock at the limit would be taken and dropped in turns.
        long tolerance = own.clock() == own.time() ? ClusterTime.PRECISION_MILLIS : ClusterTime.RETURN_MILLIS;
        long offset = Math.abs(own.clock() - median) <= tolerance ? own.clock() : median;
        // Times within the tolerance agree, so only a larger gap to the latest candidate is a doubt.
        long doubtMillis = latest - offset > ClusterTime.TOLERANCE_MILLIS ? latest - offset : 0;
        return new ClusterTime(basis, offset, doubtMillis, own.clock(), median);
    }
}
