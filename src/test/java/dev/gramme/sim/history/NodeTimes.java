package dev.gramme.sim.history;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How far the times that nodes used were from the true time, so that a checker can excuse one operation by the error at
 * its moment. A wrong clock that its node overrules excuses nothing, and {@code TimeFollowsMajority} reports each node
 * that should have overruled its clock.
 */
public final class NodeTimes {
    /** Clocks are read in whole milliseconds. */
    public static final long ROUNDING_MILLIS = 2;

    /**
     * @param aheadMillis of the node's time; negative if it is behind
     * @param latestAheadMillis the same for the time from which it counts times to live
     * @param excuse why this time may be far off; null if it must be right
     */
    public record Sample(
            long aheadMillis,
            long latestAheadMillis,
            Now.Trust trust,
            @Nullable Excuse excuse) {
        public boolean isConfirmed() {
            return trust == Now.Trust.CONFIRMED || trust == Now.Trust.JUMPED;
        }
    }

    private static final class Period {
        /** Null for any node. */
        final @Nullable NodeId node;

        final Sample sample;
        final long fromNanos;
        long untilNanos;
        boolean hasDatedWrites;

        Period(@Nullable NodeId node, Sample sample, long fromNanos, long untilNanos) {
            this.node = node;
            this.sample = sample;
            this.fromNanos = fromNanos;
            this.untilNanos = untilNanos;
        }
    }

    private final List<Period> periods = new ArrayList<>();
    private final Map<NodeId, Period> current = new HashMap<>();

    public void record(NodeId node, Sample sample, boolean datesWrite, long nowNanos) {
        Period period = current.get(node);
        if (period != null) {
            period.untilNanos = nowNanos;
        }
        if (period == null || !period.sample.equals(sample)) {
            period = new Period(node, sample, nowNanos, nowNanos);
            periods.add(period);
            current.put(node, period);
        }
        period.hasDatedWrites |= datesWrite;
    }

    public void recordDown(NodeId node) {
        current.remove(node);
    }

    /** Records that any node may have been this far off, either way. This is for nodes that can't be observed. */
    public void recordBound(long errorMillis, long fromNanos, long untilNanos) {
        for (long ahead : new long[] {-errorMillis, errorMillis}) {
            periods.add(new Period(
                    null,
                    new Sample(ahead, ahead, Now.Trust.CONFIRMED, Excuse.CLOCK_WITHOUT_WITNESS),
                    fromNanos,
                    untilNanos));
        }
    }

    /** @param node null for all nodes */
    public Stream<Sample> during(@Nullable NodeId node, long fromNanos, long toNanos) {
        return periods.stream()
                .filter(each -> each.fromNanos <= toNanos && each.untilNanos >= fromNanos)
                .filter(each -> node == null || each.node == null || each.node.equals(node))
                .map(each -> each.sample);
    }

    /** Returns the lowest error with which the attempt may have been dated, up to {@code untilNanos}. */
    public long lowestAheadMillis(Write.Attempt attempt, long untilNanos) {
        return during(attempt.asked(), attempt.invokedNanos(), untilNanos)
                .mapToLong(Sample::aheadMillis)
                .reduce(attempt.aheadMillis(), Math::min);
    }

    /** Returns the highest error with which the attempt's expiry may have been set, up to {@code untilNanos}. */
    public long highestAheadMillis(Write.Attempt attempt, long untilNanos) {
        return during(attempt.asked(), attempt.invokedNanos(), untilNanos)
                .mapToLong(Sample::latestAheadMillis)
                .reduce(attempt.aheadMillis(), Math::max);
    }

    /** Returns the lead, at {@code atNanos}, of the latest time that was confirmed since {@code fromNanos}. */
    public long reachedAheadMillis(long fromNanos, long atNanos) {
        return leadMillis(each -> each.sample.isConfirmed() && each.untilNanos >= fromNanos, atNanos, atNanos);
    }

    private long leadMillis(Predicate<Period> counts, long fromNanos, long toNanos) {
        return periods.stream()
                .filter(each -> each.fromNanos <= toNanos && counts.test(each))
                .mapToLong(each -> each.sample.aheadMillis - Math.max(0, fromNanos - each.untilNanos) / Timeline.MILLI)
                .max()
                .orElse(0);
    }

    /** Returns the largest difference between two confirmed times in this period, also of one node that has jumped. */
    public long spreadMillis(long fromNanos, long toNanos) {
        LongSummaryStatistics ahead = during(null, fromNanos, toNanos)
                .filter(Sample::isConfirmed)
                .mapToLong(Sample::aheadMillis)
                .summaryStatistics();
        return ahead.getCount() == 0 ? 0 : ahead.getMax() - ahead.getMin();
    }

    /**
     * Returns whether timestamps from this period may reverse two events that are {@code gapNanos} apart. A time that
     * was ahead lives on in hybrid clocks and versions until the true time has caught up.
     */
    public boolean mayReorder(long gapNanos, long fromNanos, long toNanos) {
        long lead = leadMillis(
                each -> each.hasDatedWrites || each.sample.isConfirmed() || each.untilNanos >= fromNanos,
                fromNanos,
                toNanos);
        long errorMillis = lead
                - during(null, fromNanos, toNanos)
                        .mapToLong(Sample::aheadMillis)
                        .min()
                        .orElse(0);
        return errorMillis > 0 && gapNanos / Timeline.MILLI <= errorMillis + ROUNDING_MILLIS;
    }

    /**
     * Returns why a value with this TTL may have expired early, if it was written and read in this period: a confirmed
     * time was that far ahead of an earlier one. Returns null if there were no such times, or both had to be right.
     */
    public @Nullable Excuse excuseForExpiry(long ttlMillis, long fromNanos, long toNanos) {
        List<Period> confirmed = periods.stream()
                .filter(each -> each.fromNanos <= toNanos && each.untilNanos >= fromNanos && each.sample.isConfirmed())
                .toList();
        for (Period written : confirmed) {
            for (Period read : confirmed) {
                Excuse excuse = read.sample.excuse != null ? read.sample.excuse : written.sample.excuse;
                if (excuse != null
                        && written.fromNanos < read.untilNanos
                        && read.sample.aheadMillis - written.sample.latestAheadMillis
                                >= ttlMillis - (toNanos - fromNanos) / Timeline.MILLI) {
                    return excuse;
                }
            }
        }
        return null;
    }

    /** Returns why some node's time may have been far off in this period; null if all had to be right. */
    public @Nullable Excuse excuse(long fromNanos, long toNanos) {
        return during(null, fromNanos, toNanos)
                .filter(each -> each.aheadMillis != 0 || each.latestAheadMillis != 0)
                .flatMap(each -> Stream.ofNullable(each.excuse))
                .findFirst()
                .orElse(null);
    }
}
