package dev.gramme.protocol.clock;

import dev.gramme.protocol.clock.ClusterTime.Basis;
import java.util.List;
import java.util.stream.Stream;

/** Decides a node's time from the readings of one poll. The package description gives the rules. */
final class ClockVote {
    private final Reading own;
    private final List<Reading> readings;

    /** The offsets of the clocks that are set, in ascending order. */
    private final long[] clocks;

    private final int majority;

    /**
     * @param readings of the members that have answered, with {@code own} if this node is one
     * @param members how many could answer if all were up
     */
    ClockVote(Reading own, List<Reading> readings, int members) {
        this.own = own;
        this.readings = readings;
        this.clocks = readings.stream()
                .filter(Reading::isSet)
                .mapToLong(Reading::clock)
                .sorted()
                .toArray();
        int abstentions = readings.size() - clocks.length;
        this.majority = (members - abstentions) / 2 + 1;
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

    /** Whether the median is known, so that further answers change nothing. */
    boolean isDecided() {
        return hasMajority() && ClusterTime.agree(reached(), notPassed());
    }

    /** @param acceptsMinority whether the node has waited long enough for a majority since its start */
    ClusterTime result(ClusterTime before, boolean acceptsMinority) {
        if (isDecided()) {
            return between(reached(), reached(), Basis.AGREED);
        }
        List<Reading> agreed = Stream.concat(Stream.of(own), readings.stream())
                .filter(Reading::isAgreed)
                .toList();
        // A time that no clock shows may be that of a machine that was suspended.
        List<Reading> shown = agreed.stream().filter(this::isShownByAnyClock).toList();
        // Without a majority, a node keeps its reference point, or many small steps would add up to a large one.
        boolean hasNews = shown.stream().anyMatch(each -> !ClusterTime.agree(each.time(), own.time()));
        if (!hasMajority() && own.isAgreed() && !hasNews) {
            boolean isCorrected = before.offset() != before.clockOffset() && ClusterTime.agree(own.clock(), own.time());
            return isCorrected ? continued(List.of(own)) : before;
        }
        if (!agreed.isEmpty()) {
            return continued(shown.isEmpty() ? agreed : shown);
        }
        if (hasMajority()) {
            return between(reached(), notPassed(), Basis.COMPARED);
        }
        if (readings.size() < 2 || (!acceptsMinority && readings.size() < majority)) {
            return before;
        }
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

    private ClusterTime between(long earliest, long latest, Basis basis) {
        // A clock that was overruled must come closer, or one at the limit would be right and wrong in turns.
        long tolerance = ClusterTime.TOLERANCE_MILLIS / (own.clock() == own.time() ? 1 : 2);
        long offset = Math.abs(own.clock() - earliest) <= tolerance ? own.clock() : earliest;
        return new ClusterTime(basis, offset, ClusterTime.agree(offset, latest) ? 0 : latest - offset, own.clock());
    }
}
